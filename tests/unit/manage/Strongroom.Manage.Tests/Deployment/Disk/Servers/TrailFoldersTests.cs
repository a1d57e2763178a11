using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class TrailFoldersTests : EmptyDeployment
{
    [Fact]
    public void ListLogs_has_the_own_log_then_the_copies_then_the_consoles()
    {
        var folders = new TrailFolders(Layout);
        foreach (var folder in new[] { "console/trail", "other-logs/trail-b", "other-logs/trail-a", $"other-logs/{HsmA}", "trail", "kms/trail" })
        {
            Put($"{folder}/part");
        }

        Assert.Equal([At("trail"), At("other-logs/trail-a"), At("other-logs/trail-b"), At("console/trail")], folders.ListLogs());
        Assert.Equal(16L << 30, folders.MaxBytes);
    }

    [Fact]
    public void New_deployment_keeps_its_log_in_the_present_folder_for_400_days()
    {
        var folders = new TrailFolders(Layout);
        Assert.False(folders.HasDeployment);

        Deploy();

        Assert.True(folders.HasDeployment);
        Assert.Equal(At("trail"), folders.LocalLog);
        Assert.Equal(TimeSpan.FromDays(400), folders.Retention);
    }
}
