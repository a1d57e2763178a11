using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Disk;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>Files that people put into a region's folder.</summary>
public sealed class FoundBackupTests
{
    [Fact]
    public void File_that_is_only_named_like_a_backup_hides_no_backup()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var backups = Directory.CreateDirectory(layout.RegionBackups("xx-central-1")).FullName;
        File.WriteAllText(Path.Combine(backups, "backup-aaaaaaaaaaa.backup"), "notes\n");
        File.WriteAllText(
            Path.Combine(backups, "backup-bbbbbbbbbbb.backup"),
            "strongroom-backup 1 cluster-ccccccccccc hsm-ddddddddddd FIPS file 2026-01-01T00:00:00Z\n"
        );

        Assert.Equal("backup-bbbbbbbbbbb", Assert.Single(new LocalBackupFiles(layout).FindBackups(new HashSet<string>())).Backup);
    }
}
