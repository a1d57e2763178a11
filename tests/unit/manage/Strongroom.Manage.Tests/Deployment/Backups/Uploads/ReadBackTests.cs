using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class ReadBackTests : IDisposable
{
    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Only_ready_backups_in_a_repository_are_read()
    {
        _site.List(
            Entry('a') with
            {
                HasKms = true,
            },
            Entry('b') with
            {
                HasKms = true,
                Damage = "changed",
            },
            Entry('c'),
            Entry('d') with
            {
                IsDeleted = true,
            },
            Entry('e') with
            {
                IsMissing = true,
            },
            Entry('f') with
            {
                State = BackupState.PendingDeletion,
            },
            _site.Keep(Entry('g'))
        );
        Assert.Equal("ca", Letters(ReadBack.Newest(_site.Api.Current, _site.Regions).Select(backup => backup.Backup)));

        File.Delete(_site.Regions.RecordFile(Region));
        Assert.Empty(ReadBack.Newest(_site.Api.Current, _site.Regions));
    }

    [Fact]
    public async Task Manifest_with_another_hash_is_damage()
    {
        var backup = _site.Put(Entry('a'));
        _site.Write(IdOf('a') + ".json", BackupManifest.Of(backup with { Sha256 = "00" }, MakerKey, RegionKey).ToJson(), Now);
        using var repository = BackupRepositories.Open(_site.Settings);

        Assert.Equal("its card describes other content", await ReadBack.FindDamageAsync(repository, backup, RegionKey, Cancel));
    }

    [Theory]
    [InlineData("position", "its card describes other content")]
    [InlineData("region key", "it was made with another region key")]
    [InlineData("cut", "its card can't be read")]
    public async Task Manifest_that_a_restore_cannot_use_is_damage(string fault, string damage)
    {
        var backup = _site.Put(Entry('a'));
        var described = fault == "position" ? backup with { Position = new(1, 1) } : backup;
        var text = BackupManifest.Of(described, MakerKey, fault == "region key" ? OtherKey : RegionKey).ToJson();
        _site.Write(IdOf('a') + ".json", fault == "cut" ? text[..10] : text, Now);
        using var repository = BackupRepositories.Open(_site.Settings);

        var found = await ReadBack.FindDamageAsync(repository, backup, RegionKey, Cancel);

        Assert.StartsWith(damage, found, StringComparison.Ordinal);
    }

    [Fact]
    public void Newest_backup_of_each_cluster_is_read()
    {
        _site.List(Entry('a'), Entry('b') with { Content = OtherCluster });
        var record = _site.Api.Current.With(Owner with { Cluster = OtherCluster });

        Assert.Equal("ab", Letters(ReadBack.Newest(record, _site.Regions).Select(backup => backup.Backup)));
    }
}
