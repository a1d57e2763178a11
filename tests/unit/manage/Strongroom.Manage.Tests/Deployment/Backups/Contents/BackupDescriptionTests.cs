using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Backups.Contents;

public sealed class BackupDescriptionTests
{
    [Fact]
    public void Text_and_position_have_the_numbers_of_the_backup()
    {
        var plain = new BackupDescription("cluster", "file", Bytes: 1_024_000, Records: 3, Epoch: 4, Sequence: 5);
        var impaired = plain with { KmsRecords = 6, KmsSequence = 7, UnusableKeys = 8, Proof = "proof" };

        Assert.Equal("file: 3 records up to epoch 4, sequence 5, 1000 KiB, verified", plain.Describe());
        Assert.Equal("file: 3 records up to epoch 4, sequence 5, and 6 of the KMS, 1000 KiB, but the HSM can't decrypt 8 of its keys", impaired.Describe());
        Assert.Equal(new BackupPosition(4, 5, 7) { UnusableKeys = 8, Proof = "proof" }, impaired.ToPosition());
    }
}
