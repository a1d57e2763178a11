using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class TrialHsmFolderTests : EmptyDeployment
{
    [Fact]
    public void Folder_is_left_behind_only_when_no_test_has_the_lock()
    {
        var folder = new TrialHsmFolder(Layout);
        Assert.False(folder.IsLeftBehind());
        using (folder.TryLock())
        {
            Put("backup-test/hsm/audit/log", "records");
            Put("tested-backups/earlier");
            Assert.Null(folder.TryLock());
            Assert.False(folder.IsLeftBehind());
        }

        Assert.True(folder.IsLeftBehind());
        var kept = folder.KeepAuditLog(First.Id);
        folder.Delete();
        Assert.False(folder.Exists);
        Assert.Equal("records", Text($"{kept}/log"));
        Assert.Equal(At($"tested-backups/{HsmA}"), kept);
    }

    [Fact]
    public void Delete_overwrites_the_root_key()
    {
        using var key = new FileStream(Put("backup-test/root.key", "secret"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

        new TrialHsmFolder(Layout).Delete();

        Assert.Equal(0, key.ReadByte());
    }

    [Fact]
    public void Folder_is_private_and_a_check_releases_its_lock()
    {
        var folder = new TrialHsmFolder(Layout);
        folder.Delete();

        folder.Create();

        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(folder.Root));
        Assert.Equal("CA", Text(folder.SaveTrustAnchor("CA")));
        Assert.True(folder.IsLeftBehind());
        using var heldLock = folder.TryLock();
        Assert.NotNull(heldLock);
    }
}
