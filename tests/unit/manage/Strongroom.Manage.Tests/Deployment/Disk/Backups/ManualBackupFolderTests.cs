using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class ManualBackupFolderTests : EmptyDeployment
{
    [Fact]
    public void Backup_is_named_after_cluster_and_time_and_a_temporary_name_is_unique()
    {
        var (folder, time) = (new ManualBackupFolder(Layout), Now.AddDays(1).Add(new TimeSpan(15, 4, 5)));

        var file = folder.PrepareBackupPath(ClusterA, time, isTemporary: false);

        Assert.Equal(At($"backups/{ClusterA}-20300102T150405Z.backup"), file);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.Backups));
        Assert.NotEqual(folder.PrepareBackupPath(ClusterA, time, isTemporary: true), folder.PrepareBackupPath(ClusterA, time, isTemporary: true));
        Put(file);
        Put("backups/notes");
        Assert.Equal(file, Assert.Single(folder.List()));
    }
}
