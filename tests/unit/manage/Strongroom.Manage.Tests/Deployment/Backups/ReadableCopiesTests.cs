using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class ReadableCopiesTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Downloaded_backup_is_neither_copied_nor_deleted_but_its_root_key_is()
    {
        var folder = new DownloadFolder(_root);
        var backup = folder.FileOf("fetched");
        var repository = new RegionRecord(RegionRecord.CurrentFormat, "/repository");
        File.WriteAllText(backup, "backup");
        folder.WriteRootKey([1]);
        var copies = new ReadableCopies(folder, RestoreOptions.ForTrial(null) with { Source = (repository, null) });

        var (path, _) = copies.CopyIfUnreadable(backup, _ => false);
        copies.Delete();

        Assert.Equal(backup, path);
        Assert.Equal(backup, Assert.Single(Directory.GetFiles(_root)));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void Only_hidden_files_are_copied_and_only_copies_are_deleted(bool hidesBackup, bool hidesKey)
    {
        var backup = Path.Combine(_root, "cluster.backup");
        var key = Path.Combine(_root, "root.key");
        File.WriteAllText(backup, "backup");
        File.WriteAllText(key, "key");
        var copies = new ReadableCopies(new DownloadFolder(Path.Combine(_root, "copies")), RestoreOptions.ForTrial(key));

        var (path, options) = copies.CopyIfUnreadable(backup, file => file == backup ? !hidesBackup : !hidesKey);

        Assert.Equal((hidesBackup, hidesKey), (path != backup, options.RootKey != key));
        Assert.Equal(("backup", "key"), (File.ReadAllText(path), File.ReadAllText(options.RootKey!)));
        copies.Delete();
        Assert.Equal([backup, key], Directory.GetFileSystemEntries(_root).Order(StringComparer.Ordinal));
    }
}
