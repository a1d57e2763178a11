using Microsoft.AspNetCore.Http;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class RepositoryRestoreTests : IDisposable
{
    private readonly BackupSite _site = new();
    private readonly List<string> _tried = [];
    private RestoreOptions _options = new(null, null, WithoutKms: false, WithoutRegionStore: false, ReplaceEndpoint: false);
    private RestoreOptions? _given;
    private string? _unusable;

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(false, false, 'a')]
    [InlineData(true, false, 'b')]
    [InlineData(false, true, 'b')]
    public async Task Backup_without_the_KMS_is_taken_only_on_request(bool withoutKms, bool isNamed, char expected)
    {
        _site.Put(Entry('a', 2) with { HasKms = true });
        _site.Put(Entry('b', 1));
        _options = _options with { WithoutKms = withoutKms };

        await RunAsync(backup: isNamed ? IdOf('b') : null);

        Assert.Equal(IdOf(expected), Assert.Single(_tried));
        Assert.Equal(isNamed ? new BackupPosition(0, 0) : Entry(expected).Position, _given!.AtLeast);
        Assert.Equal(_site.Settings, _given.Source!.Value.Store);
        Assert.Null(RepositoryRestore.FindLeftRootKey(_site.Layout));
    }

    [Fact]
    public async Task Backup_that_the_HSM_has_refused_is_skipped_later_unless_it_is_named()
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        _unusable = IdOf('b');

        await RunAsync();
        await RunAsync();
        _unusable = null;
        await RunAsync(backup: IdOf('b'));

        Assert.Equal("baab", Letters(_tried));
    }

    [Theory]
    [InlineData(60, false)]
    [InlineData(61, true)]
    public async Task Choice_is_doubtful_when_an_older_state_has_arrived_much_later(int minutes, bool isDoubtful)
    {
        _site.Put(Entry('a', 2), arrived: Now.AddDays(-1).AddMinutes(minutes));
        _site.Put(Entry('b', 1));

        await RunAsync();

        Assert.Equal(("b", isDoubtful), (Letters(_tried), _given!.IsDoubtful));
        Assert.Equal(isDoubtful, _site.Output.Contains("reached the repository later", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(-2, "in the future")]
    [InlineData(1, "just now")]
    [InlineData(-1, "just now")]
    [InlineData(2, "2 minutes ago")]
    [InlineData(2879, "47 hours ago")]
    [InlineData(119, "119 minutes ago")]
    [InlineData(120, "2 hours ago")]
    [InlineData(2880, "2 days ago")]
    public async Task Plan_shows_the_age_and_downloads_nothing(int minutes, string age)
    {
        _site.Put(Entry('a') with { Created = Now.AddMinutes(-minutes) });

        await new RepositoryRestore(_site.Layout, _site.Settings, null, _options, _site, _site.Clock).RunAsync(null, Cancel);

        Assert.Contains(age, _site.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_site.Layout.Root, "restore-download")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Plan_warns_of_unusable_keys_lacking_commits_and_a_scheduled_deletion(bool isImpaired)
    {
        _site.Put(Entry('a', 2) with { HasKms = true, Position = new(1, 1, isImpaired ? 9UL : 5UL) });
        _site.Put(
            Entry('b', 1) with
            {
                HasKms = true,
                Position = new(1, 2, 5) { UnusableKeys = isImpaired ? 3UL : 0UL },
            }
        );
        _site.Announce(isImpaired ? 'b' : 'a');

        await RunAsync();

        string[] warnings = ["could not decrypt 3", $"--backup {IdOf('a')}", $"{IdOf('a')} has commits", "is scheduled"];
        Assert.All(warnings, warning => Assert.Equal(isImpaired, _site.Output.Contains(warning, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Cluster_must_be_chosen_when_the_repository_has_several()
    {
        _site.Put(Entry('a'));
        _site.Put(Entry('b') with { Content = OtherCluster });

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync());
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(IdOf('a'), OtherCluster));
        await RunAsync(cluster: OtherCluster);

        Assert.Equal("b", Letters(_tried));
    }

    [Fact]
    public async Task Wrong_region_key_does_not_lead_to_an_older_backup()
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1), key: OtherKey);

        Assert.Contains("does not open", (await Assert.ThrowsAsync<RefusalException>(() => RunAsync())).Message, StringComparison.Ordinal);
        Assert.Empty(_tried);
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("hsm")]
    [InlineData("kms")]
    public async Task Backup_is_skipped_when_its_first_line_contradicts_its_manifest(string field)
    {
        _site.Put(Entry('a', 2));
        _site.Write(IdOf('b') + ".json", BackupManifest.Of(Entry('b'), MakerKey, RegionKey).ToJson(), Now);
        var actual = Entry('b') with
        {
            Content = field == "cluster" ? OtherCluster : Cluster,
            Hsm = field == "hsm" ? OtherMaker : Maker,
            HasKms = field == "kms",
        };
        _site.Write(IdOf('b') + ".backup", ContentOf(actual), Now);

        await RunAsync();

        Assert.Equal("a", Letters(_tried));
    }

    [Theory]
    [InlineData(true, "its content has changed")]
    [InlineData(false, "its card was changed")]
    public async Task Damaged_backup_is_skipped_for_an_older_one(bool isInFile, string cause)
    {
        _site.Put(Entry('a', 2));
        var newest = _site.Put(Entry('b', 1));
        if (isInFile)
        {
            _site.FlipBit('b');
        }
        else
        {
            var manifest = BackupManifest.Of(newest, MakerKey, RegionKey);
            manifest.RootKey![^1] ^= 1;
            _site.Write(IdOf('b') + ".json", manifest.ToJson(), Now.AddDays(-1));
        }

        await RunAsync();

        Assert.Equal("a", Letters(_tried));
        Assert.Contains($"Skipped {IdOf('b')}: {cause}.", _site.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "Give the region key")]
    [InlineData(false, "Give a copy of its HSM's root.key")]
    public async Task Refusal_names_the_key_that_would_open_the_backup(bool hasManifest, string remedy)
    {
        _site.Put(Entry('a'));
        if (!hasManifest)
        {
            File.Delete(_site.PathOf('a', ".json"));
        }

        var restore = new RepositoryRestore(_site.Layout, _site.Settings, null, _options, _site, _site.Clock) { Backup = IdOf('a') };

        Assert.StartsWith(remedy, (await Assert.ThrowsAsync<RefusalException>(() => restore.RunAsync(Load, Cancel))).Remedy, StringComparison.Ordinal);
        Assert.Equal(!hasManifest, _site.Output.Contains("It has no card", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Plan_names_the_parts_the_state_and_the_secrets(bool withoutKms, bool isDrill)
    {
        _site.Put(Entry('a', 3) with { HasKms = true, Position = new(2, 7, 9) });
        _options = _options with { WithoutKms = withoutKms, WithoutRegionStore = isDrill, HasExternalKey = true };

        await RunAsync();

        string[] plan =
        [
            $"The plan: restore {Cluster}{(withoutKms ? "" : " and its KMS")} from {IdOf('a')} into {_site.Layout.Root}.",
            $"{Maker} made it on 2029-12-29 at 00:00 UTC, 3 days ago. It has epoch 2, sequence 7, and sequence 9 of the KMS. Later changes are lost.",
            $"You need the region key {BackupManifest.KeyIdOf(RegionKey)}, the identity CAs of the ceremony, and the admins' passwords of that time.",
        ];
        Assert.Equal(plan, _site.Reports.Take(3).Select(report => report.Text).ToArray());
        Assert.Equal(withoutKms || isDrill ? 3 : 4, _site.Reports.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Dry_run_compares_the_identity_CAs_and_says_when_no_shares_are_needed(bool hasExternalKey)
    {
        var manifest = BackupManifest.Of(_site.Put(Entry('a')), null, RegionKey) with { Shares = new("s", 2) };
        _site.Write(IdOf('a') + ".json", manifest.ToJson(), Now);
        var options = _options with { HasExternalKey = hasExternalKey };

        await new RepositoryRestore(_site.Layout, _site.Settings, null, options, _site, _site.Clock) { PlannedCeremony = "safe" }.RunAsync(null, Cancel);

        Assert.Equal(hasExternalKey, _site.Output.Contains("You need no shares", StringComparison.Ordinal));
        Assert.Contains("Check that safe has the right ones", _site.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restore_gets_the_facts_of_the_manifest_and_shreds_only_a_fetched_root_key(bool hasOwnKey)
    {
        var manifest = BackupManifest.Of(_site.Put(Entry('a')), MakerKey, RegionKey) with { IdentityCa = "0a" };
        _site.Write(IdOf('a') + ".json", manifest.ToJson(), Now);
        var ownKey = Path.Combine(_site.NewFolder("keys"), "root.key");
        await File.WriteAllTextAsync(ownKey, "own", Cancel);
        var options = _options with { RootKey = hasOwnKey ? ownKey : null };
        var missing = new RefusalException("part");

        var result = await new RepositoryRestore(_site.Layout, _site.Settings, _site.Regions.KeyFile(Region), options, _site, _site.Clock).RunAsync(
            (_, _, given) =>
            {
                Assert.Equal(hasOwnKey ? ownKey : RepositoryRestore.FindLeftRootKey(_site.Layout), given.RootKey);
                Assert.Equal("0a", given.IdentityCa);
                Assert.Equal(Convert.ToHexStringLower(RegionKey), given.Source!.Value.Key);
                given.WhenLoaded!();
                Assert.Equal(hasOwnKey, File.Exists(given.RootKey));
                return Task.FromResult<IReadOnlyList<RefusalException>>([missing]);
            },
            Cancel
        );

        Assert.Same(missing, Assert.Single(result));
        Assert.False(Directory.Exists(Path.Combine(_site.Layout.Root, "restore-download")));
    }

    [Theory]
    [InlineData(Cluster, "accepted", "a")]
    [InlineData(Cluster, "paused", "b")]
    [InlineData(OtherCluster, "accepted", "b")]
    [InlineData(Cluster, "loaded", "a")]
    [InlineData(OtherCluster, "loaded", "b")]
    [InlineData(Cluster, "loading", "b")]
    public async Task Repeated_restore_continues_with_the_backup_that_its_HSM_has(string cluster, string stage, string expected)
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        var hsm = new HsmRecord(OtherMaker, Cluster, "127.0.0.2", "file", "a");
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed()], Hsms = [hsm] });
        if (stage == "loaded")
        {
            await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(_site.Layout.Hsm(hsm.Id)).FullName, "cluster.sealed"), "", Cancel);
        }

        var loaded = new LoadedBackup("", false, false) { Id = IdOf('a'), AcceptedId = stage is "accepted" or "paused" ? IdOf('a') : null };
        new Journal(_site.Layout).Change("restore", cluster, _ => new JournalEntry("restore", cluster, [], "")
        {
            Backup = loaded,
            IsPaused = stage == "paused",
        });

        await RunAsync(cluster: Cluster);

        Assert.Equal(expected, Letters(_tried));
    }

    [Fact]
    public async Task Refusal_distinguishes_an_unknown_backup_from_damaged_ones()
    {
        _site.Put(Entry('a'));
        _site.Write(IdOf('a') + ".backup", [1], Now);

        var unknown = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(IdOf('z'), Cluster));
        var damaged = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(IdOf('a')));

        Assert.Equal($"{_site.Settings.Store} has no backup {IdOf('z')} of {Cluster}.", unknown.Message);
        Assert.Equal($"{_site.Settings.Store} has no such backup that is whole.", damaged.Message);
        Assert.Equal($"Skipped {IdOf('a')}: its size has changed.", _site.Output);
    }

    [Fact]
    public async Task Failed_download_does_not_lead_to_an_older_backup()
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        Directory.CreateDirectory(DownloadFolder.OfRestore(_site.Layout).FileOf(IdOf('b')));
        await DownloadFolder.OfRestore(_site.Layout).MarkUnusableAsync(IdOf('z'), Cancel);

        Assert.StartsWith($"Cannot fetch {IdOf('b')}", (await Assert.ThrowsAsync<RefusalException>(() => RunAsync())).Message, StringComparison.Ordinal);
        Assert.Empty(_tried);
    }

    [Fact]
    public async Task Only_the_move_of_the_chosen_cluster_causes_a_warning()
    {
        _site.Put(Entry('a'));
        _site.Put(Entry('b') with { Content = OtherCluster });
        _site.Write(Cluster + ".moved", "first"u8.ToArray(), Now);
        _site.Write(OtherCluster + ".moved", "second"u8.ToArray(), Now);

        await RunAsync(cluster: Cluster);

        Assert.Contains($"{Cluster} have moved to \"first\"", _site.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(OtherCluster, _site.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task File_of_an_unknown_form_is_skipped()
    {
        _site.Put(Entry('a', 2));
        _site.Write(IdOf('b') + ".json", BackupManifest.Of(Entry('b'), MakerKey, RegionKey).ToJson(), Now);
        _site.Write(IdOf('b') + ".backup", [1], Now);

        await RunAsync();

        Assert.Equal("a", Letters(_tried));
        Assert.Contains($"Skipped {IdOf('b')}: it is not a backup that this version can read.", _site.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("passphrase", null)]
    [InlineData("file", "own.key")]
    public async Task Region_key_is_not_needed_with_a_passphrase_or_a_given_root_key(string root, string? rootKey)
    {
        _site.Write(IdOf('a') + ".json", BackupManifest.Of(Entry('a'), root == "file" ? MakerKey : null, OtherKey).ToJson(), Now);
        _site.Write(IdOf('a') + ".backup", ContentOf(Entry('a'), root), Now);
        var options = _options with { RootKey = rootKey };

        await new RepositoryRestore(_site.Layout, _site.Settings, _site.Regions.KeyFile(Region), options, _site, _site.Clock).RunAsync(
            (_, _, given) =>
            {
                _given = given;
                return Task.FromResult<IReadOnlyList<RefusalException>>([]);
            },
            Cancel
        );

        Assert.Equal(rootKey, _given!.RootKey);
    }

    [Fact]
    public async Task Advice_for_unusable_keys_names_a_whole_backup_with_the_same_parts_and_fewer_of_them()
    {
        var impaired = new BackupPosition(1, 'c') { UnusableKeys = 1 };
        _site.Put(Entry('a') with { HasKms = true });
        _site.Put(Entry('b') with { HasKms = true });
        File.Delete(_site.PathOf('b', ".backup"));
        _site.Put(Entry('c') with { HasKms = true, Position = impaired });
        _site.Put(Entry('d'));
        _site.Put(Entry('e') with { HasKms = true, Position = impaired with { Sequence = 'e' } });
        _site.Put(Entry('f') with { HasKms = true });

        await RunAsync(IdOf('e'));
        File.Delete(_site.PathOf('f', ".backup"));
        await RunAsync();

        var warnings = _site.Reports.Select(report => report.Text).Where(text => text.StartsWith("The HSM could not", StringComparison.Ordinal)).ToArray();
        Assert.Equal(2, warnings.Length);
        Assert.Equal($"The HSM could not decrypt 1 of the keys in {IdOf('e')}.", warnings[0]);
        Assert.EndsWith($"add --backup {IdOf('a')}.", warnings[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dry_run_skips_a_damaged_backup_and_names_the_last_of_the_later_arrivals()
    {
        _site.Put(Entry('a', 9), arrived: Now.AddDays(-1));
        _site.Put(Entry('b', 8), arrived: Now.AddDays(-2));
        _site.Put(Entry('c', 7));
        _site.Put(Entry('d'));
        _site.FlipBit('d');
        var restore = new RepositoryRestore(_site.Layout, _site.Settings, null, _options, _site, _site.Clock);

        Assert.Empty(await restore.RunAsync(null, Cancel));

        Assert.True(restore.IsDoubtful);
        Assert.StartsWith($"Skipped {IdOf('d')}: its content has changed.", _site.Output, StringComparison.Ordinal);
        Assert.Contains($"The plan: restore {Cluster} from {IdOf('c')}", _site.Output, StringComparison.Ordinal);
        Assert.EndsWith($"add --backup {IdOf('a')}.", _site.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public async Task Plan_is_left_out_only_when_a_finished_restore_repeats(bool isOpen, bool isDryRun, bool isShown)
    {
        _site.Put(Entry('a'));
        AddJoinedHsm();
        if (isOpen)
        {
            var drill = new JournalEntry("restore", Cluster, ["--without-region-store"], "");
            new Journal(_site.Layout).Change("restore", Cluster, _ => drill);
        }

        var key = _site.Regions.KeyFile(Region);
        var restore = new RepositoryRestore(_site.Layout, _site.Settings, key, _options, _site, _site.Clock);
        await restore.RunAsync(isDryRun ? null : new RepositoryRestore.Restore(Load), Cancel);

        Assert.Equal(isShown, _site.Output.Contains("The plan", StringComparison.Ordinal));
        Assert.Equal(isDryRun, _site.Output.Contains("For a drill, add --drill.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Dry_run_keeps_the_files_of_a_running_restore()
    {
        _site.Put(Entry('a'));
        var downloads = DownloadFolder.OfRestore(_site.Layout);
        downloads.Create();
        var rootKey = downloads.WriteRootKey([1]);
        var restore = new RepositoryRestore(_site.Layout, _site.Settings, null, _options, _site, _site.Clock);

        await restore.RunAsync(null, Cancel);

        Assert.Equal(rootKey, RepositoryRestore.FindLeftRootKey(_site.Layout));
    }

    [Theory]
    [InlineData('a', false, "a")]
    [InlineData('z', true, "b")]
    public async Task Accepted_backup_is_kept_only_while_the_repository_has_it(char id, bool isJoined, string expected)
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        if (isJoined)
        {
            AddJoinedHsm();
        }

        var loaded = new LoadedBackup("", false, false) { Id = IdOf(id), AcceptedId = IdOf(id) };
        var entry = new JournalEntry("restore", Cluster, [], "") { Backup = loaded };
        new Journal(_site.Layout).Change("restore", Cluster, _ => entry);

        await RunAsync();

        Assert.Equal(expected, Letters(_tried));
    }

    [Fact]
    public async Task Whole_version_is_restored_when_the_older_and_the_newer_version_are_damaged()
    {
        var whole = ContentOf(_site.Put(Entry('a')));
        _site.FlipBit('a');
        var bucket = BucketServer.CopyOf(_site.Settings);
        var listing = string.Concat(Of(".json", 3), Of(".backup", 3), Of(".backup", 2), Of(".backup", 1));
        await using var server = await BucketServer.StartAsync(http =>
        {
            if (http.Request.Query.ContainsKey("versions"))
            {
                var page = $"<ListVersionsResult>{listing}</ListVersionsResult>";
                return http.Response.WriteAsync(page, http.RequestAborted);
            }

            return http.Request.Query["versionId"] == "2" ? http.Response.Body.WriteAsync(whole, http.RequestAborted).AsTask() : bucket.AnswerAsync(http);
        });
        var key = _site.Regions.KeyFile(Region);
        var restore = new RepositoryRestore(_site.Layout, server.Settings, key, _options, _site, _site.Clock);

        await restore.RunAsync(null, Cancel);
        await restore.RunAsync(Load, Cancel);

        Assert.Equal("a", Letters(_tried));

        string Of(string ending, int version) =>
            $"""
                <Version>
                  <Key>p/{IdOf('a')}{ending}</Key><VersionId>{version}</VersionId><Size>{whole.Length}</Size>
                  <IsLatest>{(version == 3 ? "true" : "false")}</IsLatest>
                  <LastModified>2030-01-0{version}T00:00:00Z</LastModified>
                </Version>
                """;
    }

    [Fact]
    public async Task Unread_manifest_stops_a_restore_unless_another_listed_backup_is_named()
    {
        _site.Put(Entry('a', 2));
        _site.Put(Entry('b', 1));
        var bucket = BucketServer.CopyOf(_site.Settings);
        bucket.Withheld = $"p/{IdOf('b')}.json";
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);

        await PlanAsync('a');
        foreach (var letter in "bz")
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => PlanAsync(letter));
            Assert.StartsWith($"{IdOf('b')} may be the newest backup", refusal.Message, StringComparison.Ordinal);
        }

        Task PlanAsync(char named) =>
            new RepositoryRestore(_site.Layout, server.Settings, null, _options, _site, _site.Clock) { Backup = IdOf(named) }.RunAsync(null, Cancel);
    }

    private void AddJoinedHsm()
    {
        var hsm = new HsmRecord(OtherMaker, Cluster, "127.0.0.2", "file", "a");
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed()], Hsms = [hsm] });
        var folder = Directory.CreateDirectory(_site.Layout.Hsm(hsm.Id)).FullName;
        File.WriteAllText(Path.Combine(folder, "cluster.sealed"), "");
    }

    private async Task RunAsync(string? backup = null, string? cluster = null)
    {
        var restore = new RepositoryRestore(_site.Layout, _site.Settings, _site.Regions.KeyFile(Region), _options, _site, _site.Clock)
        {
            Backup = backup,
            Cluster = cluster,
        };
        await restore.RunAsync(Load, Cancel);
    }

    private Task<IReadOnlyList<RefusalException>> Load(string path, BackupFile backup, RestoreOptions options)
    {
        _tried.Add(Path.GetFileNameWithoutExtension(path));
        _given = options;
        Assert.Equal(MakerKey, File.ReadAllBytes(options.RootKey!));
        return _tried[^1] == _unusable ? throw new UnusableBackupException("damaged") : Task.FromResult<IReadOnlyList<RefusalException>>([]);
    }
}
