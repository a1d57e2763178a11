using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class BackupFingerprintTests : EmptyDeployment
{
    [Theory]
    [InlineData(4095, false)]
    [InlineData(4096, true)]
    public void Only_the_start_of_a_backup_identifies_it(int commonBytes, bool isSame)
    {
        var start = new string('x', commonBytes);

        Assert.Equal(isSame, BackupFingerprint.Of(Put("one", start + "1")) == BackupFingerprint.Of(Put("two", start + "2")));
    }
}
