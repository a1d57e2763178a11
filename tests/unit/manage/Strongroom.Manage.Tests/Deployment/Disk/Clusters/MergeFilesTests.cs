using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Files;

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
        Merge.SaveLastMerged(other, null, null);
        Merge.RememberRequest(setting, "1", "first");
        Merge.RememberRequest(setting, "1", "second");

        Assert.Equal("second", Merge.FindPendingRequest(setting, "1"));
        Assert.Null(Merge.FindPendingRequest(setting, "2") ?? Merge.FindPendingRequest(other, "1"));
        Assert.Null(Merge.FindLastMerged(setting));

        Merge.SaveLastMerged(setting, new("name", "1", 7), Now.UtcDateTime);

        Assert.Null(Merge.FindPendingRequest(setting, "1"));
        var expected = new CommonValue(SharedValue.HashOf("1"), 7, Now.UtcDateTime) { Json = "1" };
        Assert.Equal(expected, Merge.FindLastMerged(setting));
        Assert.Equal(new CommonValue(null, 0, null), Merge.FindLastMerged(other));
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

    [Fact]
    public void Restore_is_noted_in_the_folder_of_a_new_cluster_but_outside_the_records_of_the_kms()
    {
        var ofKms = MergeFiles.OfKms(Layout, new DeploymentRecords(At("endpoint")));

        ofKms.BeginRestore(isTrial: false);
        MergeFiles.OfCluster(Layout, ClusterB).BeginRestore(isTrial: false);

        Assert.Equal(At("endpoint/common-settings"), ofKms.CommonFile);
        Assert.True(Has("restored-settings"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At($"clusters/{ClusterB}")));
    }

    [Fact]
    public void Common_value_belongs_to_one_member_and_is_found_after_the_folder_has_moved()
    {
        Merge.SaveLastMerged(new HsmSetting(Layout, First, "audit"), new("name", "1", 7), null);
        var moved = new Layout(At("moved"));
        var files = MergeFiles.OfCluster(moved, ClusterA);
        Put(files.CommonFile, Text(Merge.CommonFile));

        Assert.NotNull(files.FindLastMerged(new HsmSetting(moved, First, "audit")));
        Assert.Null(files.FindLastMerged(new HsmSetting(moved, First, "zeroizeAfterFailedUnseals")));
    }

    [Fact]
    public void Lock_excludes_another_merge()
    {
        using var held = Merge.Lock();

        Assert.Null(FileLock.TryTake(Merge.CommonFile + ".lock"));
    }
}
