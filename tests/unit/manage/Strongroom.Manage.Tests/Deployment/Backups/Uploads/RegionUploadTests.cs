using System.Text;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class RegionUploadTests : IDisposable
{
    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("", true)]
    [InlineData("content", false)]
    [InlineData("hash", false)]
    [InlineData("region key", false)]
    [InlineData("root key", false)]
    public async Task Locked_files_of_an_earlier_attempt_count_only_when_they_are_as_good(string difference, bool isStored)
    {
        new RootKeyCopies(_site.Layout).Add(Maker, MakerKey);
        var backup = _site.Keep(Entry('a'));
        var earlier = _site.Put(backup);
        var manifest = BackupManifest.Of(
            difference == "hash" ? earlier with { Sha256 = "00" } : earlier,
            difference == "root key" ? null : MakerKey,
            difference == "region key" ? OtherKey : RegionKey
        );
        _site.Write(IdOf('a') + ".json", manifest.ToJson(), Now);
        if (difference == "content")
        {
            _site.FlipBit('a');
        }

        using var repository = new RefusingRepository(_site.Settings.Store) { RefusesOverwrites = true };
        var upload = RegionUpload.PutAsync(_site.Layout, repository, RegionKey, backup, _site.Regions.FileOf(backup), Cancel);

        if (isStored)
        {
            Assert.Equal(earlier, await upload);
        }
        else
        {
            await Assert.ThrowsAsync<OverwriteRefusedException>(() => upload);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Refused_deletion_is_announced_once(bool wasAnnounced)
    {
        var announced = new DateTimeOffset(2001, 1, 1, 0, 0, 0, TimeSpan.Zero);
        _site.Put(Entry('a'));
        if (wasAnnounced)
        {
            _site.Write(IdOf('a') + Notices.Replaced, [], announced);
        }

        using var repository = new RefusingRepository(_site.Settings.Store) { Kept = IdOf('a') + ".backup" };
        await Assert.ThrowsAsync<DeletionRefusedException>(() => RegionUpload.DeleteAsync(repository, IdOf('a'), Cancel, Notices.Replaced));

        Assert.Equal((false, true, false), (_site.Has('a', ".json"), _site.Has('a', Notices.Replaced), _site.Has('a', Notices.Deleting)));
        Assert.Equal(wasAnnounced, File.GetLastWriteTimeUtc(_site.PathOf('a', Notices.Replaced)) == announced.UtcDateTime);
    }

    [Fact]
    public async Task Manifest_names_the_shares_that_open_the_backup()
    {
        const string Frame = """{"set":{"id":"s","threshold":3}}""";
        var backup = Entry('a');
        var file = _site.Regions.PrepareFileOf(backup);
        var content = $"strongroom-backup 1 {Cluster} {Maker} FIPS shares 2030-01-01T00:00:00Z\n\0\0\0{(char)Frame.Length}{Frame}";
        await File.WriteAllBytesAsync(file, Encoding.ASCII.GetBytes(content), Cancel);
        using var repository = BackupRepositories.Open(_site.Settings);

        await RegionUpload.PutAsync(_site.Layout, repository, RegionKey, backup, file, Cancel);

        Assert.Equal("3 shares of set s", Assert.Single(await ListedBackup.ListAsync(_site.Settings, Cancel)).OpensWith);
    }

    [Theory]
    [InlineData(true, false, ".replaced")]
    [InlineData(true, true, ".deleting")]
    [InlineData(false, false, ".deleting")]
    public void Only_a_ready_extra_backup_gets_the_short_notice(bool isExtra, bool isPending, string ending)
    {
        var state = isPending ? BackupState.PendingDeletion : BackupState.Ready;

        Assert.Equal(ending, RegionUpload.NoticeEndingOf(Entry('a') with { IsExtra = isExtra, State = state }));
    }

    [Fact]
    public async Task Locked_manifest_of_an_earlier_attempt_needs_no_root_key_when_a_passphrase_opens_the_backup()
    {
        var backup = _site.Keep(Entry('a'), "passphrase");
        var file = _site.Regions.FileOf(backup);
        using var repository = new RefusingRepository(_site.Settings.Store) { RefusesOverwrites = true };
        var earlier = await RegionUpload.PutAsync(_site.Layout, repository, RegionKey, backup, file, Cancel);
        var marked = backup with { NeverExpires = true };

        var stored = await RegionUpload.PutAsync(_site.Layout, repository, RegionKey, marked, file, Cancel);

        Assert.Equal(earlier.Sha256, stored.Sha256);
    }

    [Fact]
    public async Task Manifest_has_the_root_key_when_the_header_of_the_backup_is_unknown()
    {
        new RootKeyCopies(_site.Layout).Add(Maker, MakerKey);
        var file = _site.Regions.PrepareFileOf(Entry('a'));
        await File.WriteAllTextAsync(file, "another header\n", Cancel);
        using var repository = BackupRepositories.Open(_site.Settings);

        await RegionUpload.PutAsync(_site.Layout, repository, RegionKey, Entry('a'), file, Cancel);

        var listed = Assert.Single(await ListedBackup.ListAsync(_site.Settings, Cancel));
        Assert.Equal(MakerKey, listed.Manifest!.OpenRootKey(RegionKey));
    }
}
