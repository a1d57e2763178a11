using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class DownloadFolderTests : EmptyDeployment
{
    [Fact]
    public async Task DeleteDownloads_keeps_only_the_list_of_skipped_backups()
    {
        var folder = new DownloadFolder(At("download"));
        folder.Create();
        byte[] key = [1, 2, 3];
        var keyFile = folder.WriteRootKey(key);
        Assert.Equal(new byte[3], key);
        Assert.Equal(new byte[] { 1, 2, 3 }, File.ReadAllBytes(keyFile));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(keyFile));
        Assert.Equal(keyFile, folder.FindRootKey());
        var copy = folder.CopyBackup(Put("one.backup"));
        folder.CopyBackup(Put("three.backup"));
        await folder.MarkUnusableAsync("one", Cancel);
        await folder.MarkUnusableAsync("two", Cancel);
        Assert.False(File.Exists(copy));

        folder.DeleteDownloads();

        Assert.Equal("skipped", Names("download"));
        Assert.Equal(["one", "two"], await folder.ReadSkippedAsync(Cancel));
    }

    [Fact]
    public void DeleteDownloads_removes_the_folder_when_nothing_was_skipped()
    {
        Put("download/root.key", "secret");

        new DownloadFolder(At("download")).DeleteDownloads();

        Assert.False(Has("download"));
    }

    [Fact]
    public void Copy_replaces_that_of_an_interrupted_run_in_a_private_folder()
    {
        var folder = new DownloadFolder(At("new/download"));
        folder.Create();
        Put("new/download/one.backup", "part");

        Assert.Equal("whole", Text(folder.CopyBackup(Put("one.backup", "whole"))));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("new/download")));
    }

    [Fact]
    public void DeleteDownloads_overwrites_the_root_key()
    {
        using var key = new FileStream(Put("download/root.key", "secret"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

        new DownloadFolder(At("download")).DeleteDownloads();

        Assert.Equal(0, key.ReadByte());
    }

    [Fact]
    public void Missing_root_key_is_not_copied() => Assert.Null(new DownloadFolder(At("download")).CopyHiddenRootKey(At("missing"), _ => false));

    [Fact]
    public void Readable_root_key_is_checked_by_its_full_path_and_needs_no_folder()
    {
        var key = Put("root.key");
        var folder = new DownloadFolder(At("download"));

        Assert.Null(folder.CopyHiddenRootKey(Path.Combine(Layout.Client, "../root.key"), file => file == key));
        folder.DeleteDownloads();

        Assert.False(Has("download"));
    }
}
