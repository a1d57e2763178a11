using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class MergeFilesTests : EmptyDeployment
{
    private MergeFiles Merge => MergeFiles.OfCluster(Layout, ClusterA);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restore_is_remembered_for_its_cluster_until_it_ends(bool isTrial)
    {
        Merge.BeginRestore(isTrial);
        Assert.Equal((isTrial, true, false), (Merge.IsTrial, MergeFiles.IsAnyRestored(Layout, ClusterA), MergeFiles.IsAnyRestored(Layout, ClusterB)));

        Merge.EndRestore();
        Assert.False(MergeFiles.IsAnyRestored(Layout, ClusterA));

        Put("restored-settings");
        Assert.True(MergeFiles.IsAnyRestored(Layout, ClusterB));
    }

    [Fact]
    public void Request_applies_to_one_value_of_one_file_until_a_value_is_common()
    {
        var (setting, other) = (new HsmSetting(Layout, First, "audit"), new HsmSetting(Layout, Second, "audit"));
        Put(Merge.CommonFile, "{");
        Merge.Remember(other, null, null);
        Merge.RememberRequest(setting, "1", "first");
        Merge.RememberRequest(setting, "1", "second");

        Assert.Equal("second", Merge.FindRequest(setting, "1"));
        Assert.Null(Merge.FindRequest(setting, "2") ?? Merge.FindRequest(other, "1"));
        Assert.Null(Merge.CommonOf(setting));

        Merge.Remember(setting, new("name", "1", 7), Now.UtcDateTime);

        Assert.Null(Merge.FindRequest(setting, "1"));
        Assert.Equal(new CommonValue(SharedValue.HashOf("1"), 7, Now.UtcDateTime), Merge.CommonOf(setting));
        Assert.Equal(new CommonValue(null, 0, null), Merge.CommonOf(other));
    }

    [Fact]
    public void Dates_change_with_a_setting_and_with_the_common_values()
    {
        var settings = WholeFileSetting.All(Layout);
        var first = Merge.ReadDates(settings);
        Put("prices.json");
        var second = Merge.ReadDates(settings);
        Put(Merge.CommonFile);

        Assert.Distinct(new[] { first, second, Merge.ReadDates(settings) });
    }
}
