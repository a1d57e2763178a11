using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class TrailFoldersTests : EmptyDeployment
{
    [Fact]
    public void Prepare_takes_over_the_log_of_an_earlier_release()
    {
        var folders = new TrailFolders(Layout);
        Put("kms/kms.json");
        Put("kms/trail/part", "calls");
        Assert.Equal(At("kms/trail"), folders.LocalLog);

        folders.Prepare();
        folders.LinkFormerFolder();

        Assert.Equal(At("trail"), Assert.Single(folders.ListLogs()));
        Assert.Null(new FileInfo(At("trail")).LinkTarget);
        Assert.Equal(At("trail"), folders.Prepare());
        Assert.Equal(("calls", "calls"), (Text("trail/part"), Text("kms/trail/part")));
    }

    [Fact]
    public void Prepare_links_to_an_earlier_log_that_is_on_another_disk()
    {
        Put("kms/kms.json");
        Put("disk/part", "calls");
        Directory.CreateSymbolicLink(At("kms/trail"), "../disk");

        new TrailFolders(Layout).Prepare();

        Assert.Equal("kms/trail", new FileInfo(At("trail")).LinkTarget);
        Assert.Equal(("calls", "calls"), (Text("trail/part"), Text("kms/trail/part")));
    }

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

    [Theory]
    [InlineData("kms/kms.json", "trail/part", true)]
    [InlineData("kms/other", "trail/part", false)]
    [InlineData("kms/kms.json", "other", false)]
    public void Link_needs_a_kms_and_a_log_and_can_be_repeated(string first, string second, bool isLinked)
    {
        Put(first);
        Put(second);

        new TrailFolders(Layout).LinkFormerFolder();
        new TrailFolders(Layout).LinkFormerFolder();

        Assert.Equal(isLinked ? "../trail" : null, new FileInfo(At("kms/trail")).LinkTarget);
    }

    [Fact]
    public void New_deployment_keeps_its_log_in_the_present_folder_for_400_days()
    {
        var folders = new TrailFolders(Layout);
        Assert.False(folders.HasDeployment);

        Deploy();

        Assert.True(folders.HasDeployment);
        Assert.Equal((At("trail"), At("trail")), (folders.LocalLog, folders.Prepare()));
        Assert.Null(new FileInfo(At("trail")).LinkTarget);
        Assert.Equal(TimeSpan.FromDays(400), folders.Retention);
    }
}
