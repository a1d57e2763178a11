using Strongroom.Deployment;
using Strongroom.Deployment.Regions;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class FormerStoresTests
{
    // The fault hits the older backup, which is copied last.
    [Theory]
    [InlineData(".backup", "cut")]
    [InlineData(".backup", "changed")]
    [InlineData(".backup", "lost")]
    [InlineData(".json", "cut")]
    [InlineData(".json", "changed")]
    [InlineData(".json", "lost")]
    public async Task Move_keeps_all_originals_until_all_copies_are_whole(string ending, string fault)
    {
        using var world = new BackupWorld();
        await world.SetStoreAsync("first");
        string[] backups = [world.Make(), world.Make()];
        await world.SettleAsync();
        var originals = Contents(world.PathOf("first"));
        Assert.Equal(2 * backups.Length, originals.Count);
        var second = new RegionRecord(RegionRecord.CurrentFormat, world.Folder("second"));
        var stores = new FormerStores(world.Layout, BackupWorld.Region)
        {
            Open = record => record == second ? new FaultyStore(record.Store, backups[0] + ending, fault) : RegionFiles.Open(record),
        };
        stores.Add(new RegionFiles(world.Layout).Read(BackupWorld.Region)!);

        await Assert.ThrowsAsync<DeploymentException>(() => stores.MoveToAsync(second, TestContext.Current.CancellationToken));
        Assert.Equal(originals, Contents(world.PathOf("first")));
        Assert.Empty(Directory.GetFiles(world.Layout.RegionBackups(BackupWorld.Region)));

        await world.SetStoreAsync(second);
        Assert.Empty(Contents(world.PathOf("first")));
        Assert.All(backups, backup => Assert.Equal(originals[backup + ".backup"], Contents(second.Store)[backup + ".backup"]));
    }

    private static Dictionary<string, string> Contents(string folder) =>
        Directory.GetFiles(folder).ToDictionary(file => Path.GetFileName(file), File.ReadAllText);

    // Confirms every upload, but damages one file.
    private sealed class FaultyStore(string folder, string damaged, string fault) : IRegionStore
    {
        private readonly FolderRegionStore _store = new(folder);

        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) => _store.ListAsync(cancel);

        public async Task PutAsync(string name, string file, CancellationToken cancel)
        {
            var content = await File.ReadAllBytesAsync(file, cancel);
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

        public Task GetAsync(string name, string file, CancellationToken cancel) => _store.GetAsync(name, file, cancel);

        public Task DeleteAsync(string name, CancellationToken cancel) => _store.DeleteAsync(name, cancel);

        public void Dispose() => _store.Dispose();
    }
}
