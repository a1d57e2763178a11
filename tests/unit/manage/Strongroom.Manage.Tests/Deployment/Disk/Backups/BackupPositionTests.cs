using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class BackupPositionTests : EmptyDeployment
{
    [Fact]
    public void Position_is_found_by_the_content_of_a_backup()
    {
        var position = new BackupPosition(2, 7, 9) { UnusableKeys = 3, Proof = "cHJvb2Y=" };
        position.Record(Layout, Put("one", "content"));
        new BackupPosition(1, 5) { UnusableKeys = 4 }.Record(Layout, Put("two", "without KMS"));

        Assert.Equal(position, BackupPosition.Find(Layout, Put("renamed", "content")));
        Assert.Equal(new BackupPosition(1, 5) { UnusableKeys = 4 }, BackupPosition.Find(Layout, At("two")));
        Assert.Null(BackupPosition.Find(Layout, Put("other", "other content")));
        Assert.Null(BackupPosition.Read(Put("damaged", "1 x")));
        Assert.Null(BackupPosition.Read(Put("damaged", "x 1")));
        Assert.Equal((2UL, 7UL, 9UL), BackupPosition.GetSortKey(position));
        Assert.Equal((0UL, 0UL, 0UL), BackupPosition.GetSortKey(null));
    }

    [Fact]
    public void Position_of_an_earlier_release_has_no_proof_and_no_unusable_keys() =>
        Assert.Equal(new BackupPosition(2, 7, 9), BackupPosition.Read(Put("position", "2 7 9\n")));
}
