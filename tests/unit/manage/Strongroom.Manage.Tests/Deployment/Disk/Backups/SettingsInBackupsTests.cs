using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class SettingsInBackupsTests : EmptyDeployment
{
    [Fact]
    public void Settings_are_saved_survive_a_mistake_and_reach_the_restored_hsm()
    {
        Deploy(First);
        var settings = new SettingsInBackups(Layout, Deployed);
        Put(Layout.HsmSettings(First.Id), "{}");
        Assert.Empty(settings.SaveForBackup());
        Assert.False(settings.Install());
        foreach (var text in new[] { """{"zeroizeAfterFailedUnseals":5}""", """{"zeroizeAfterFailedUnseals":7}""", "{" })
        {
            Put(Layout.HsmSettings(First.Id), text);
            var saved = Assert.Single(settings.SaveForBackup());
            Put($"clusters/{ClusterA}/{saved.Name}", Text(saved.Path));
        }

        Put(Layout.HsmSettings(First.Id), "{}");

        Assert.True(settings.Install());
        Assert.Equal(7, (int?)JsonNode.Parse(Text(Layout.HsmSettings(First.Id)))!["zeroizeAfterFailedUnseals"]);
    }

    [Fact]
    public void Install_reaches_each_HSM_of_only_its_cluster()
    {
        HsmRecord[] hsms = [First, Second, First with { Hsm = "hsm-ccccccccccc", Cluster = ClusterB }];
        Deploy(First);
        var settings = new SettingsInBackups(Layout, Deployed);
        Put(Layout.HsmSettings(First.Id), """{"zeroizeAfterFailedUnseals":5}""");
        var saved = Assert.Single(settings.SaveForBackup());
        Put($"clusters/{ClusterA}/{saved.Name}", Text(saved.Path));
        Deploy(hsms);
        Array.ForEach(hsms, hsm => Put(Layout.HsmSettings(hsm.Id), "{}"));

        settings.Install();

        Assert.Equal([true, true, false], hsms.Select(hsm => Text(Layout.HsmSettings(hsm.Id)).Contains('5', StringComparison.Ordinal)));
    }

    [Fact]
    public void Saved_settings_have_the_member_names_of_released_backups()
    {
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), """{"zeroizeAfterFailedUnseals":5}""");

        var saved = Assert.Single(new SettingsInBackups(Layout, Deployed).SaveForBackup());

        var members = JsonNode.Parse(Text(saved.Path))!.AsObject().Select(member => member.Key);
        Assert.Equal("json receiverAuthorities", string.Join(' ', members));
    }

    [Theory]
    [InlineData("{}", 0)]
    [InlineData("""{"audit":{"forward":[{"ca":5}]}}""", 1)]
    [InlineData("""{"audit":{"mode":"a","mode":"b"}}""", 1)]
    public void Backup_gets_the_earlier_settings_after_a_mistake_but_not_after_a_reset(string text, int count)
    {
        Deploy(First);
        var saved = Put($"clusters/{ClusterA}/hsm-settings.json", "earlier");
        Put(Layout.HsmSettings(First.Id), text);

        var files = new SettingsInBackups(Layout, Deployed).SaveForBackup();

        Assert.Equal((count, "earlier"), (files.Length, Text(saved)));
    }

    [Fact]
    public void Backup_goes_on_without_settings_when_they_cannot_be_written()
    {
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), """{"zeroizeAfterFailedUnseals":5}""");
        Put($"clusters/{ClusterA}/hsm-settings.json/in-the-way");

        Assert.Empty(new SettingsInBackups(Layout, Deployed).SaveForBackup());
    }
}
