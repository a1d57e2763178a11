using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class StoredBackupTests : EmptyDeployment
{
    [Fact]
    public void Each_own_backup_is_counted_once_wherever_it_is()
    {
        PutBackup("backups/manual.backup", HsmA);
        PutBackup("regions/r/backups/waiting.backup", HsmA);
        Put("backups/notes", "other 1 words here");
        File.SetLastWriteTimeUtc(At("backups/manual.backup"), Now.AddDays(-1).UtcDateTime);
        File.SetLastWriteTimeUtc(At("regions/r/backups/waiting.backup"), Now.AddDays(-2).UtcDateTime);
        BackupEntry[] listed = [Entry("waiting", "r"), Entry("uploaded", "r") with { Bytes = 7 }, Entry("foreign", "r") with { IsForeign = true }];
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = listed });
        var bytes = Text("backups/manual.backup").Length;
        StoredBackup[] expected = [new(ClusterA, bytes, Now.AddDays(-1)), new(ClusterA, bytes, Now.AddDays(-2)), new(ClusterA, 7, Now)];

        Assert.Equal(expected[..2], StoredBackup.All(Layout).ToArray());
        Put("regions/r/region.json");
        Assert.Equal(expected, StoredBackup.All(Layout).ToArray());
    }
}
