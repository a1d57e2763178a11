using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class SideBackupFilesTests : EmptyDeployment
{
    [Fact]
    public void List_of_differences_is_beside_its_backup_and_outlives_it()
    {
        var files = new SideBackupFiles(Layout);
        files.CreateFolder();
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.Backups));
        Put("backups/own.backup");

        files.WriteDifferences("own.backup", "list");
        Assert.True(files.Has("own.backup"));
        files.Delete("own.backup");

        Assert.Equal((false, "list"), (files.Has("own.backup"), Text("backups/own.txt")));
    }
}
