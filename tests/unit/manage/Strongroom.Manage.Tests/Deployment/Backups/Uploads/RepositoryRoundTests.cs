using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class RepositoryRoundTests : IDisposable
{
    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("file", true)]
    [InlineData("passphrase", false)]
    public async Task Upload_moves_a_backup_and_adds_the_root_key_only_when_it_is_a_file(string root, bool hasKey)
    {
        new RootKeyCopies(_site.Layout).Add(Maker, MakerKey);
        _site.List(_site.Keep(Entry('a') with { IsMissing = true, Damage = "old" }, root));

        await RunAsync();

        var known = _site.Known('a');
        var content = ContentOf(known, root);
        var manifest = BackupManifest.Parse(File.ReadAllBytes(_site.PathOf('a', ".json")), IdOf('a'));
        Assert.Equal(content, File.ReadAllBytes(_site.PathOf('a', ".backup")));
        Assert.False(_site.Regions.HasFileOf(known) || known.IsMissing);
        Assert.Null(known.Damage);
        Assert.NotNull(known.Sha256);
        Assert.Equal(content.Length, known.Bytes);
        Assert.Equal(Now, known.Checked);
        Assert.Equal((Region, known.Sha256, root), (known.Store, manifest.Backup.Sha256, manifest.RootOfTrust));
        Assert.Equal(hasKey ? MakerKey : null, manifest.OpenRootKey(RegionKey));
    }

    [Fact]
    public async Task Upload_skips_unfinished_and_deleted_backups()
    {
        _site.List(_site.Keep(Entry('a') with { State = BackupState.Creating }), _site.Keep(Entry('b') with { IsDeleted = true }));

        await RunAsync();

        Assert.Empty(Directory.GetFiles(_site.Settings.Store));
        Assert.DoesNotContain(_site.Api.Current.Backups, backup => backup.IsMissing);
    }

    [Fact]
    public async Task Upload_keeps_the_file_when_the_region_has_got_another_repository()
    {
        _site.List(_site.Keep(Entry('a')));
        var former = _site.Settings with { Store = _site.NewFolder("former") };
        using var repository = BackupRepositories.Open(former);

        await new RepositoryRound(_site.Layout, _site.Api, Region, repository, Now).RunAsync(former, Cancel);

        Assert.True(_site.Regions.HasFileOf(_site.Known('a')));
        Assert.Null(_site.Known('a').Sha256);
    }

    [Theory]
    [InlineData(".backup")]
    [InlineData(".json")]
    public async Task Backup_is_missing_until_both_files_are_back(string ending)
    {
        _site.List(_site.Put(Entry('a')));
        File.Delete(_site.PathOf('a', ending));
        await RunAsync();
        Assert.True(_site.Known('a').IsMissing);

        _site.Put(Entry('a'));
        await RunAsync();
        Assert.False(_site.Known('a').IsMissing);
    }

    [Fact]
    public async Task Wrong_size_is_noticed_at_once_and_the_file_is_read_when_its_size_is_right_again()
    {
        _site.List(_site.Put(Entry('a')) with { Checked = Now });
        File.AppendAllText(_site.PathOf('a', ".backup"), "x");
        await RunAsync();
        Assert.Equal("its size has changed", _site.Known('a').Damage);

        _site.Put(Entry('a'));
        await RunAsync(hours: 0.5);
        Assert.Null(_site.Known('a').Damage);
        Assert.Equal(Now.AddHours(0.5), _site.Known('a').Checked);
    }

    [Theory]
    [InlineData(null, 23, false)]
    [InlineData(null, 24, true)]
    [InlineData(null, -24, true)]
    [InlineData("damaged", 0.5, false)]
    [InlineData("damaged", 1, true)]
    public async Task Newest_backup_is_read_daily_and_a_damaged_one_hourly(string? damage, double hours, bool isRead)
    {
        _site.List(_site.Put(Entry('a')) with { Checked = Now, Damage = damage });

        await RunAsync(hours);

        Assert.Equal(isRead ? Now.AddHours(hours) : Now, _site.Known('a').Checked);
        Assert.Equal(isRead ? null : damage, _site.Known('a').Damage);
    }

    [Fact]
    public async Task Read_back_reaches_the_newest_whole_backup_and_the_newest_with_the_KMS()
    {
        _site.List(_site.Put(Entry('a') with { HasKms = true }), _site.Put(Entry('b')), _site.Put(Entry('c')), _site.Put(Entry('d')));
        _site.FlipBit('d');

        await RunAsync();

        var all = _site.Api.Current.Backups;
        Assert.Equal("acd", Letters(all.Where(backup => backup.Checked is not null).Select(backup => backup.Backup)));
        Assert.Equal("d", Letters(all.Where(backup => backup.Damage is not null).Select(backup => backup.Backup)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backup_of_another_machine_is_found_without_that_machines_state(bool isAnnounced)
    {
        _site.List(_site.Put(Entry('a')));
        _site.Put(Entry('b') with { Hsm = OtherMaker, Policy = "{}", IsDeleted = true, IsMissing = true, Damage = "old", Refused = Now, Checked = Now });
        if (isAnnounced)
        {
            _site.Announce('b');
        }

        var found = Assert.Single((await RunAsync()).Found);

        Assert.True(found is { IsForeign: true, Store: Region, Policy: null, IsDeleted: false, IsMissing: false, Damage: null, Refused: null, Checked: null });
        Assert.Equal(isAnnounced ? BackupState.PendingDeletion : BackupState.Ready, found.State);
        Assert.Equal(isAnnounced ? Now.AddDays(7) : (DateTimeOffset?)null, found.Deletion);
        Assert.Equal((isAnnounced, DeletionCause.Announced), (found.IsAnnounced, found.DeletionCause));
        Assert.Equal(MakerKey, File.ReadAllBytes(_site.Layout.RootKeyCopy(OtherMaker)));
    }

    [Theory]
    [InlineData(Cluster, "xx-east-2")]
    [InlineData(OtherCluster, Region)]
    public async Task Found_backup_keeps_its_region_only_when_its_cluster_is_here(string cluster, string region)
    {
        _site.List();
        _site.Put(Entry('a') with { Content = cluster, Region = "xx-east-2" });

        Assert.Equal(region, Assert.Single((await RunAsync()).Found).Region);
    }

    [Fact]
    public async Task Oversized_or_unusable_manifests_do_not_hide_the_others()
    {
        _site.Put(Entry('a', 4) with { Tags = [new("large", new string('x', 9000))] });
        _site.Put(Entry('b', 3) with { KmsFault = new string('x', 9000) });
        _site.Put(Entry('c', 2), key: OtherKey);
        _site.Put(Entry('d', 1) with { Tags = [new("small", "")] });

        var snapshot = await RunAsync();

        Assert.Equal([(IdOf('a'), 0), (IdOf('d'), 1)], snapshot.Found.Select(backup => (backup.Backup, backup.Tags.Length)));
        Assert.Contains(IdOf('c'), snapshot.Unreadable, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backup_of_another_machine_is_gone_when_it_is_deleted_or_replaced()
    {
        _site.List(
            Entry('a') with
            {
                IsForeign = true,
            },
            _site.Put(Entry('b') with { IsForeign = true }),
            _site.Put(Entry('c') with { IsForeign = true }),
            Entry('d')
        );
        _site.Put(Entry('e'));
        _site.Announce('b', ".replaced");
        _site.Announce('e', ".replaced");

        var snapshot = await RunAsync();

        Assert.Equal("ab", Letters(snapshot.Gone));
        Assert.Empty(snapshot.Found);
    }

    [Fact]
    public async Task Running_deployment_withdraws_the_expiry_only_of_its_own_backups()
    {
        _site.List(_site.Put(Entry('a')), _site.Put(Entry('b') with { IsForeign = true }));
        _site.Announce('a', ".expiring");
        _site.Announce('b', ".expiring");

        await RunAsync();

        Assert.Equal((false, true), (_site.Has('a', ".expiring"), _site.Has('b', ".expiring")));
    }

    [Theory]
    [InlineData(0, "abc")]
    [InlineData(22, "ac")]
    [InlineData(48, "ac")]
    [InlineData(-48, "ac")]
    public async Task Refused_deletion_is_repeated_when_its_notice_is_gone_or_it_is_the_oldest_after_a_day(int hours, string stillRefused)
    {
        _site.List(Refused('a', 1), Refused('b', 3), Refused('c', 2), Refused('d', 0));
        Array.ForEach(['a', 'b', 'c'], letter => _site.Announce(letter));

        await RunAsync(hours);

        Assert.Equal(stillRefused, Letters(_site.Api.Current.Backups.Where(backup => backup.Refused is not null).Select(backup => backup.Backup)));

        static BackupEntry Refused(char letter, int hoursAgo) => Entry(letter) with { IsDeleted = true, Refused = Now.AddHours(-hoursAgo) };
    }

    [Fact]
    public async Task Round_copies_from_the_former_repository_and_goes_on_while_that_is_away()
    {
        _site.List(_site.Put(Entry('a')), _site.Keep(Entry('b')));
        var (next, away) = (_site.NewFolder("next"), _site.Settings.Store + "-away");
        _site.Regions.Replace(Region, _site.Settings with { Store = next }, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        Directory.Move(_site.Settings.Store, away);

        Assert.Contains(_site.Settings.Store, (await RunAsync()).Unreadable, StringComparison.Ordinal);
        Assert.Equal((true, false), (_site.Known('a').IsMissing, _site.Known('b').IsMissing));

        Directory.Move(away, _site.Settings.Store);
        Assert.Equal("", (await RunAsync()).Unreadable);
        Assert.Equal(ContentOf(Entry('a')), File.ReadAllBytes(Path.Combine(next, IdOf('a') + ".backup")));
        Assert.False(_site.Known('a').IsMissing);
    }

    [Fact]
    public async Task Round_announces_deletions_and_misses_only_ready_own_backups_of_its_repository()
    {
        _site.Regions.Replace("xx-east-2", _site.Settings with { Store = _site.NewFolder("east") }, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        var pending = Entry('a') with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(7) };
        _site.List(
            _site.Put(pending),
            pending with
            {
                Backup = IdOf('b'),
            },
            Entry('c') with
            {
                IsDeleted = true,
            },
            Entry('d') with
            {
                IsForeign = true,
                IsDeleted = true,
            },
            Entry('e') with
            {
                IsForeign = true,
            },
            _site.Put(Entry('f')) with
            {
                Bytes = 0,
            },
            Entry('g') with
            {
                Store = "xx-east-2",
            }
        );

        var snapshot = await RunAsync();

        Assert.True(_site.Has('a', ".deleting"));
        Assert.Equal("e", Letters(snapshot.Gone));
        Assert.DoesNotContain(_site.Api.Current.Backups, backup => backup.IsMissing || backup.Damage is not null);
        Assert.Null(_site.Known('g').Checked);
    }

    [Fact]
    public async Task Found_backup_is_listed_in_this_region_when_its_own_has_another_repository()
    {
        _site.List();
        _site.Regions.Replace("xx-east-2", _site.Settings with { Store = _site.NewFolder("east") }, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.Put(Entry('a') with { Region = "xx-east-2", Sharing = new(5, IsChanged: true), PolicyIds = [], Tags = [new("large", new string('x', 7000))] });

        var found = Assert.Single((await RunAsync()).Found);

        Assert.True(found is { Region: Region, Store: Region, PolicyIds: null, Sharing: { Revision: 0, IsChanged: false }, Tags.Length: 1 });
    }

    [Fact]
    public async Task Round_uploads_the_newest_backup_first_and_then_all_others()
    {
        _site.List(_site.Keep(Entry('a')), _site.Keep(Entry('b')), _site.Keep(Entry('c')));
        var obstacle = Directory.CreateDirectory(_site.PathOf('b', ".backup"));

        await Assert.ThrowsAnyAsync<IOException>(() => RunAsync());
        Assert.Equal((false, true), (_site.Has('a', ".json"), _site.Has('c', ".json")));

        obstacle.Delete();
        await RunAsync();
        Assert.Empty(Directory.GetFiles(_site.Layout.RegionBackups(Region)));
    }

    [Fact]
    public async Task Round_updates_the_notices_of_all_its_backups()
    {
        _site.List([.. "ab".Select(letter => _site.Put(Entry(letter) with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(7) }))]);
        _site.Announce('a', ".expiring");
        _site.Announce('b', ".expiring");

        await RunAsync();

        Assert.Equal(2, Directory.GetFiles(_site.Settings.Store, "*.deleting").Length);
        Assert.Empty(Directory.GetFiles(_site.Settings.Store, "*.expiring"));
    }

    [Fact]
    public async Task Round_lists_the_oldest_backups_of_other_machines_up_to_the_limit()
    {
        _site.Regions.Replace("xx-east-2", _site.Settings with { Store = _site.NewFolder("east") }, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.List([_site.Put(Entry('y')), .. Enumerable.Repeat(Entry('z') with { IsForeign = true, Store = "xx-east-2" }, 4999)]);
        _site.Put(Entry('a', 1));
        _site.Put(Entry('b', 2));

        var snapshot = await RunAsync();

        Assert.Equal(IdOf('b'), Assert.Single(snapshot.Found).Backup);
        Assert.Contains("more than 5000 backups", snapshot.Unreadable, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Found_backup_of_a_deleted_cluster_is_listed_in_the_region_of_the_repository()
    {
        _site.List();
        _site.Put(Entry('a') with { Region = "xx-east-2" });
        Assert.True(Assert.Single((await RunAsync()).Found) is { Region: "xx-east-2", Store: Region });

        _site.Api.Change(record => record.With(Owner with { Deleted = Now }));
        Assert.True(Assert.Single((await RunAsync()).Found) is { Region: Region, Store: Region });
    }

    [Fact]
    public async Task Backup_with_a_wrong_size_is_not_read_back()
    {
        _site.List(_site.Put(Entry('a')));
        File.AppendAllText(_site.PathOf('a', ".backup"), "x");

        await RunAsync();

        Assert.True(_site.Known('a') is { Damage: "its size has changed", Checked: null });
    }

    [Fact]
    public async Task Upload_records_the_region_of_the_repository()
    {
        _site.List(_site.Keep(Entry('a') with { Region = "xx-east-2" }));

        await RunAsync();

        Assert.True(_site.Known('a') is { Region: "xx-east-2", Store: Region });
    }

    [Fact]
    public async Task Refused_deletion_of_an_extra_backup_waits_while_it_has_its_own_notice()
    {
        _site.List(_site.Put(Entry('a') with { IsExtra = true, IsDeleted = true, Refused = Now }));
        _site.Announce('a', ".replaced");

        await RunAsync();

        Assert.Equal(Now, _site.Known('a').Refused);
    }

    [Theory]
    [InlineData(null, "xx-east-2")]
    [InlineData("https://other.test", Region)]
    public async Task Found_backup_stays_in_its_region_only_when_that_uses_the_same_server(string? url, string region)
    {
        _site.List();
        var east = _site.Settings with { S3Endpoint = url };
        _site.Regions.Replace("xx-east-2", east, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.Put(Entry('a') with { Region = "xx-east-2" });

        var found = Assert.Single((await RunAsync()).Found);

        Assert.Equal(region, found.Region);
        Assert.Equal(region, found.Store);
    }

    private Task<RegionSnapshot> RunAsync(double hours = 0) => new LocalBackupFiles(_site.Layout).StoreAsync(Region, _site.Api, Now.AddHours(hours), Cancel);
}
