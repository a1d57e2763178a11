using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class RootKeyCopiesTests : IDisposable
{
    private const string Maker = "hsm-aaaaaaaaaaa";
    private const string Other = "hsm-bbbbbbbbbbb";

    private readonly BackupWorld _world = new();

    private RootKeyCopies Copies => new(_world.Layout);

    private RegionFiles Regions => new(_world.Layout);

    [Fact]
    public void DeleteUnusedKeys_keeps_the_key_of_a_manual_backup()
    {
        var manual = Path.Combine(Directory.CreateDirectory(_world.Layout.Backups).FullName, "manual.backup");
        File.Move(Path.Combine(_world.Layout.RegionBackups(BackupWorld.Region), _world.Put() + ".backup"), manual);
        Directory.CreateDirectory(_world.Layout.BackupKeys);
        Array.ForEach([Maker, Other], hsm => File.WriteAllText(Copies.FileOf(hsm), "key"));

        new LocalBackupFiles(_world.Layout).DeleteUnusedKeys([]);
        Assert.Equal(Copies.FileOf(Maker), Assert.Single(Directory.GetFiles(_world.Layout.BackupKeys)));

        File.Delete(manual);
        new LocalBackupFiles(_world.Layout).DeleteUnusedKeys([]);
        Assert.Empty(Directory.GetFiles(_world.Layout.BackupKeys));
    }

    [Fact]
    public async Task FindRegionsWith_names_only_stores_with_backups_of_the_HSM()
    {
        _world.Make();
        Assert.Empty(Regions.FindRegionsWith(Maker));

        await _world.SetRepositoryAsync("store");
        Assert.Equal(BackupWorld.Region, Assert.Single(Regions.FindRegionsWith(Maker)));
        Assert.Empty(Regions.FindRegionsWith(Other));
    }

    public void Dispose() => _world.Dispose();
}
