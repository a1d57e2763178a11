using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Files;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class FormerRepositoriesTests : IDisposable
{
    private readonly BackupSite _site = new();
    private readonly FormerRepositoryFiles _files;
    private readonly FormerRepositories _former;
    private readonly RegionRecord _present;

    public FormerRepositoriesTests()
    {
        _files = new(_site.Layout, Region);
        _former = new(_site.Layout, Region);
        _present = new(RegionRecord.CurrentFormat, _site.NewFolder("present"));
        _site.List(_site.Put(Entry('a', 2)), _site.Put(Entry('b', 1)) with { IsAnnounced = true });
        _site.Regions.Replace(Region, _present, Convert.ToHexStringLower(RegionKey), hasLogs: true);
    }

    private string Originals => Letters(_files.WithOriginals.SelectMany(one => one.Left.Backups).Order(StringComparer.Ordinal));

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(false, "ab")]
    [InlineData(true, "b")]
    public async Task Copy_takes_whole_backups_with_their_notices(bool isDamaged, string copied)
    {
        if (isDamaged)
        {
            _site.FlipBit('a');
        }

        await _former.CopyToAsync(_present, Cancel);

        var listed = await ListedBackup.ListAsync(_present, Cancel);
        Assert.Equal(copied, Letters(listed.Where(backup => backup.Fault is null).Select(backup => backup.Id).Order(StringComparer.Ordinal)));
        Assert.Equal("b", Letters(listed.Where(backup => backup.IsDeletionScheduled).Select(backup => backup.Id)));
        Assert.Equal("ab", Originals);
        Assert.Empty(_files.Pending);
        Assert.False(File.Exists(_files.DownloadFileOf(Entry('a'))));
    }

    [Fact]
    public async Task Folder_that_is_gone_counts_as_copied_only_when_it_was_renamed()
    {
        var away = _site.Settings.Store + "-away";
        Directory.Move(_site.Settings.Store, away);
        await Assert.ThrowsAsync<RefusalException>(() => _former.CopyToAsync(_present, Cancel));
        Assert.Single(_files.Pending);

        Directory.Delete(_present.Store);
        Directory.Move(away, _present.Store);
        _site.List(_site.Known('a'), _site.Known('b'), Entry('c') with { IsDeleted = true });
        await _former.CopyToAsync(_present, Cancel);

        Assert.Empty(_files.Pending);
        Assert.Empty(_files.WithOriginals);
    }

    [Fact]
    public async Task Original_is_deleted_when_its_backup_no_longer_exists()
    {
        await _former.CopyToAsync(_present, Cancel);

        await _former.ExpireAsync(id => id == IdOf('b'), Now, Cancel);
        Assert.Equal(("b", false, true), (Originals, _site.Has('a', ".backup"), _site.Has('b', ".backup")));
        Assert.Null(Assert.Single(_files.WithOriginals).Left.Failed);
        Assert.Empty(UnexpiringBackups.Find(_site.Layout, Now));

        await _former.ExpireAsync(_ => false, Now, Cancel);
        Assert.Empty(_files.WithOriginals);
        Assert.Empty(Directory.GetFiles(_site.Settings.Store));
    }

    [Theory]
    [InlineData(true, 59, "b", "b")]
    [InlineData(true, 60, "b", "")]
    [InlineData(false, -59, "ab", "ab")]
    [InlineData(false, -60, "ab", "")]
    public async Task Failed_deletion_is_reported_and_repeated_after_an_hour(bool answers, int minutes, string left, string leftLater)
    {
        await _former.CopyToAsync(_present, Cancel);
        var failing = new FormerRepositories(_site.Layout, Region)
        {
            Open = record => answers ? new RefusingRepository(record.Store) { Kept = IdOf('b') } : throw new IOException("away."),
        };

        await failing.ExpireAsync(_ => false, Now, Cancel);

        Assert.Equal(left, Originals);
        Assert.EndsWith(answers ? "expired: locked" : "expired: away", Assert.Single(UnexpiringBackups.Find(_site.Layout, Now)).Text, StringComparison.Ordinal);

        await _former.ExpireAsync(_ => false, Now.AddMinutes(minutes), Cancel);

        Assert.Equal(leftLater, Originals);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("{}")]
    [InlineData("""{"backups":[]}""")]
    [InlineData("""{"store":{"format":1,"store":"/backups"}}""")]
    public async Task Damaged_list_of_originals_is_reported(string text)
    {
        await _former.CopyToAsync(_present, Cancel);
        var file = Assert.Single(_files.WithOriginals).File;
        await File.WriteAllTextAsync(file, text, Cancel);

        Assert.Contains($"can't be checked: {file} can't be read", Assert.Single(UnexpiringBackups.Find(_site.Layout, Now)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copy_takes_only_finished_own_backups_and_repairs_an_earlier_copy()
    {
        _site.List(
            _site.Known('a'),
            _site.Put(Entry('c')) with
            {
                IsForeign = true,
            },
            _site.Put(Entry('d')) with
            {
                State = BackupState.Creating,
            },
            _site.Put(Entry('e')) with
            {
                IsDeleted = true,
            },
            _site.Keep(_site.Put(Entry('f'))),
            Entry('g')
        );
        var (copy, leftover) = (Path.Combine(_present.Store, IdOf('a') + ".backup"), _files.DownloadFileOf(Entry('z')));
        File.Copy(_site.PathOf('a', ".json"), Path.ChangeExtension(copy, ".json"));
        await File.WriteAllTextAsync(copy, "damaged", Cancel);
        await File.WriteAllTextAsync(leftover, "of a killed copy", Cancel);

        await _former.CopyToAsync(_present, Cancel);

        Assert.Equal(copy, Assert.Single(Directory.GetFiles(_present.Store, "*.backup")));
        Assert.Equal(ContentOf(Entry('a', 2)), await File.ReadAllBytesAsync(copy, Cancel));
        Assert.Equal("ae", Originals);
        Assert.False(File.Exists(leftover));
    }

    [Fact]
    public async Task New_settings_for_the_same_place_leave_no_originals_to_delete()
    {
        await _former.CopyToAsync(_site.Settings with { S3Region = "other" }, Cancel);

        Assert.Empty(_files.Pending);
        Assert.Empty(_files.WithOriginals);
    }

    [Fact]
    public async Task Failed_copy_names_the_files_to_delete_when_the_repository_is_lost()
    {
        var key = Convert.ToHexStringLower(RegionKey);
        FormerLogFiles.Add(_site.Layout, Region, (_site.Settings, key), (_present, key));
        var logs = Assert.Single(FormerLogFiles.ListComplete(_site.Layout, Region)).Folder;
        var other = _site.Settings with { Store = _site.NewFolder("other") };
        FormerLogFiles.Add(_site.Layout, Region, (other, key), (_present, key));
        Directory.Delete(_site.Settings.Store, recursive: true);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => _former.CopyToAsync(_present, Cancel));

        Assert.StartsWith(
            $"New backups go to {_present.Store}, but older ones were not copied there from {_site.Settings.Store}:",
            refusal.Message,
            StringComparison.Ordinal
        );
        Assert.EndsWith($"delete {Assert.Single(_files.Pending)} and the folder {logs}.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Round_deletes_an_original_when_neither_the_API_nor_the_present_repository_has_its_backup()
    {
        await _former.CopyToAsync(_present, Cancel);
        using var repository = BackupRepositories.Open(_present);
        await RegionUpload.DeleteAsync(repository, IdOf('a'), Cancel);

        _site.List(_site.Known('a'));
        await new RepositoryRound(_site.Layout, _site.Api, Region, repository, Now).RunAsync(_present, Cancel);
        Assert.Equal("ab", Originals);

        _site.List();
        await new RepositoryRound(_site.Layout, _site.Api, Region, repository, Now).RunAsync(_present, Cancel);
        Assert.Equal("b", Originals);
    }

    [Fact]
    public async Task Failed_former_repository_does_not_hold_up_the_next()
    {
        _files.Add(_site.Settings with { Store = _site.NewFolder("second") });
        var opened = 0;
        var former = new FormerRepositories(_site.Layout, Region)
        {
            Open = record => record == _present || ++opened > 1 ? BackupRepositories.Open(record) : throw new IOException("away"),
        };

        await Assert.ThrowsAsync<RefusalException>(() => former.CopyToAsync(_present, Cancel));

        Assert.Single(_files.Pending);
    }

    [Fact]
    public async Task Each_former_repository_expires_and_a_locked_original_does_not_hold_up_the_next()
    {
        foreach (var name in new[] { "copied-1.json", "copied-2.json" })
        {
            FormerRepositoryFiles.WriteOriginals(Path.Combine(_site.Layout.Regions, Region, name), new(_site.Settings, [IdOf('a'), IdOf('b')]));
        }

        var former = new FormerRepositories(_site.Layout, Region) { Open = record => new RefusingRepository(record.Store) { Kept = IdOf('a') } };

        await former.ExpireAsync(_ => false, Now, Cancel);

        Assert.Equal("aa", Originals);
        Assert.Equal(2, UnexpiringBackups.Find(_site.Layout, Now).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Originals_are_noted_but_not_read_when_whole_copies_have_arrived(bool isBucket)
    {
        await _former.CopyToAsync(_present, Cancel);
        File.Delete(Assert.Single(_files.WithOriginals).File);
        var bucket = new RegionRecord(RegionRecord.CurrentFormat, "s3://bucket/p") { S3Endpoint = "https://old.test" };
        var present = isBucket ? bucket with { S3Endpoint = "https://new.test" } : _present;
        _files.Add(isBucket ? bucket : _site.Settings);
        var former = new FormerRepositories(_site.Layout, Region)
        {
            Open = record =>
                record == present
                    ? new RefusingRepository(_present.Store)
                    : new RefusingRepository(_site.Settings.Store) { Unreadable = IdOf('a') + ".backup" },
        };

        await former.CopyToAsync(present, Cancel);

        Assert.Equal("ab", Originals);
    }

    [Fact]
    public async Task Copy_begins_with_the_newest_backup_and_excludes_other_processes()
    {
        var isLocked = false;
        var former = new FormerRepositories(_site.Layout, Region)
        {
            Open = record =>
            {
                using var second = FileLock.TryTake(Path.Combine(_site.Layout.Regions, Region, "moving.lock"));
                isLocked = second is null;
                return new RefusingRepository(record.Store) { Unreadable = IdOf('a') + ".backup" };
            },
        };

        await Assert.ThrowsAsync<RefusalException>(() => former.CopyToAsync(_present, Cancel));

        Assert.Equal(IdOf('b'), Assert.Single(await ListedBackup.ListAsync(_present, Cancel)).Id);
        Assert.True(isLocked);
    }

    [Fact]
    public async Task Denied_access_is_a_failure_only_when_the_region_has_backups_to_copy()
    {
        var former = new FormerRepositories(_site.Layout, Region) { Open = _ => throw new UnauthorizedAccessException("denied") };
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => former.CopyToAsync(_present, Cancel));
        Assert.Contains(": denied\n", refusal.Message, StringComparison.Ordinal);

        var east = _site.Settings with { Store = _site.NewFolder("east") };
        _site.Regions.Replace("xx-east-2", east, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.List(_site.Known('a') with { Store = "xx-east-2" });
        await former.CopyToAsync(_present, Cancel);

        Assert.Empty(_files.Pending);
    }

    [Fact]
    public async Task Former_repository_may_be_away_until_an_original_expires()
    {
        await _former.CopyToAsync(_present, Cancel);
        var former = new FormerRepositories(_site.Layout, Region) { Open = _ => throw new IOException("away") };

        await former.ExpireAsync(_ => true, Now, Cancel);

        Assert.Null(Assert.Single(_files.WithOriginals).Left.Failed);
    }
}
