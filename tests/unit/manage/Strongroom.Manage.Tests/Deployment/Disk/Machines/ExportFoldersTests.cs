using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class ExportFoldersTests : EmptyDeployment
{
    [Fact]
    public void Export_is_private_and_is_deleted_with_its_content()
    {
        ExportFolders.Create(At("export"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("export")));
        Put("export/store.db");

        ExportFolders.Delete(At("export"));
        ExportFolders.Delete(At("export"));

        Assert.False(Has("export"));
    }

    [Fact]
    public void Lock_excludes_another_export_of_the_member()
    {
        var member = new MemberFiles(Layout, Deployed.Id);
        Directory.CreateDirectory(member.Folder);

        using var held = ExportFolders.Lock(member);

        Assert.Null(FileLock.TryTake($"{member.Folder}/reader.lock"));
    }
}
