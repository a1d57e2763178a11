using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class FormerRepositoriesTests
{
    // The fault hits the older backup, which is copied last.
    [Theory]
    [InlineData(".backup", "cut")]
    [InlineData(".backup", "changed")]
    [InlineData(".backup", "lost")]
    [InlineData(".json", "cut")]
    [InlineData(".json", "changed")]
    [InlineData(".json", "lost")]
    public async Task Change_of_the_store_fails_until_all_copies_are_whole_and_keeps_the_originals(string ending, string fault)
    {
        using var world = new BackupWorld();
        await world.SetRepositoryAsync("first");
        string[] backups = [world.Make(), world.Make()];
        await world.SettleAsync();
        var originals = Contents(world.PathOf("first"));
        Assert.Equal(2 * backups.Length, originals.Count);
        var second = new RegionRecord(RegionRecord.CurrentFormat, world.Folder("second"));
        var repositories = new FormerRepositories(world.Layout, BackupWorld.Region)
        {
            Open = record => record == second ? new FaultyRepository(record.Store, backups[0] + ending, fault) : BackupRepositories.Open(record),
        };
        new FormerRepositoryFiles(world.Layout, BackupWorld.Region).Add(new RegionFiles(world.Layout).Read(BackupWorld.Region)!);

        await Assert.ThrowsAsync<RefusalException>(() => repositories.CopyToAsync(second, TestContext.Current.CancellationToken));
        Assert.Equal(originals, Contents(world.PathOf("first")));
        Assert.Empty(Directory.GetFiles(world.Layout.RegionBackups(BackupWorld.Region)));

        await world.SetRepositoryAsync(second);
        Assert.Equal(originals, Contents(world.PathOf("first")));
        Assert.All(backups, backup => Assert.Equal(originals[backup + ".backup"], Contents(second.Store)[backup + ".backup"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Original_is_deleted_when_its_backup_expires(bool isMounted)
    {
        using var world = new BackupWorld();
        await world.SetRepositoryAsync("first");
        string[] backups = [world.Make(), world.Make()];
        await world.SettleAsync();
        await world.SetRepositoryAsync("second");
        Directory.Move(world.PathOf("first"), world.PathOf("mounted"));
        if (isMounted)
        {
            Directory.CreateSymbolicLink(world.PathOf("first"), world.PathOf("mounted"));
        }

        await world.SettleAsync(91 * 24 * 60);
        await world.SettleAsync(8 * 24 * 60);
        await world.SettleAsync();

        Assert.Equal([backups[1]], Directory.GetFiles(world.PathOf("second"), "*.backup").Select(Path.GetFileNameWithoutExtension));
        Assert.Equal(isMounted ? 1 : 2, Directory.GetFiles(world.PathOf("mounted"), "*.backup").Length);
        Assert.Equal(
            !isMounted,
            UnexpiringBackups.Find(world.Layout, world.Clock.Now).Any(finding => finding.Text.Contains("former repository", StringComparison.Ordinal))
        );
    }

    private static Dictionary<string, string> Contents(string folder) =>
        Directory.GetFiles(folder).ToDictionary(file => Path.GetFileName(file), File.ReadAllText);

    // Confirms every upload, but damages one file.
    private sealed class FaultyRepository(string folder, string damaged, string fault) : IBackupRepository
    {
        private readonly FolderRepository _repository = new(folder);

        public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) => _repository.ListAsync(withVersions, cancel);

        public async Task PutAsync(string name, Stream source, CancellationToken cancel)
        {
            var content = new byte[source.Length];
            await source.ReadExactlyAsync(content, cancel);
            byte[]? stored =
                name != damaged ? content
                : fault == "cut" ? content[..^1]
                : fault == "changed" ? [.. content[..^1], (byte)~content[^1]]
                : null;
            if (stored is not null)
            {
                await File.WriteAllBytesAsync(Path.Combine(folder, name), stored, cancel);
            }
        }

        public Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) => _repository.GetAsync(name, version, target, cancel);

        public Task DeleteAsync(string name, CancellationToken cancel) => _repository.DeleteAsync(name, cancel);

        public void Dispose() => _repository.Dispose();
    }
}
