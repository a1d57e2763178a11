using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

public sealed class BackupCheckTests : IDisposable
{
    private readonly BackupSite _site = new();

    public BackupCheckTests() => _site.Deploy();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("recent", "", "was backed up on")]
    [InlineData("30 hours old", "", "was backed up on")]
    [InlineData("31 hours old", "Overdue fault", "was last backed up on")]
    [InlineData("none", "Overdue fault", "has no complete backup")]
    [InlineData("only of a deleted cluster", "Overdue fault", "has no complete backup")]
    [InlineData("waiting briefly", "", "was backed up on")]
    [InlineData("waiting long", "NotStored fault", "for over an hour")]
    [InlineData("newest missing", "Missing fault", "is no longer in")]
    [InlineData("older missing", "Missing warning", "no longer has 1 of")]
    [InlineData("newest damaged", "Damaged fault", "is damaged in")]
    [InlineData("older damaged", "Damaged warning", "has damaged 1 of")]
    [InlineData("unusable keys", "UnusableKeys fault", "can't decrypt 2 of")]
    [InlineData("KMS failed", "WithoutKms fault", "ended with: broken")]
    [InlineData("KMS repaired", "", "was backed up on")]
    [InlineData("outranked", "Outranked fault", "of epoch 5")]
    [InlineData("deleted early", "Scheduled warning", "on 2030-01-08")]
    [InlineData("expired", "", "was backed up on")]
    [InlineData("extra deleted", "", "was backed up on")]
    [InlineData("old one deleted", "", "was backed up on")]
    [InlineData("permanent one deleted", "Scheduled warning", "on 2030-01-08")]
    public void Problem_and_finding_match_the_state_of_the_backups(string state, string problems, string text)
    {
        var (older, newest) = (Entry('a', 1), Entry('b', 0.5));
        var pending = older with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(7) };
        BackupEntry[] backups = state switch
        {
            "30 hours old" => [older with { Created = Now.AddHours(-30) }],
            "31 hours old" => [older with { Created = Now.AddHours(-31) }],
            "none" => [],
            "only of a deleted cluster" => [newest with { ClusterMade = Now.AddDays(-500) }],
            "waiting briefly" => [older, _site.Keep(newest with { Created = Now.AddMinutes(-60) })],
            "waiting long" => [older, _site.Keep(newest with { Created = Now.AddMinutes(-61) })],
            "newest missing" => [older, newest with { IsMissing = true }],
            "older missing" => [older with { IsMissing = true }, newest],
            "newest damaged" => [older, newest with { Damage = "changed" }],
            "older damaged" => [older with { Damage = "changed" }, newest],
            "unusable keys" => [older, newest with { Position = new(2, 1) { UnusableKeys = 2 } }],
            "KMS failed" => [older with { HasKms = true }, newest with { KmsFault = "broken" }],
            "KMS repaired" => [older with { KmsFault = "broken" }, newest with { HasKms = true }],
            "outranked" => [older with { Position = new(5, 1), IsForeign = true }, newest],
            "deleted early" => [pending, newest],
            "expired" => [pending with { DeletionCause = DeletionCause.Expired }, newest],
            "extra deleted" => [pending with { IsExtra = true }, newest],
            "old one deleted" => [pending with { Created = Now.AddDays(-90) }, newest],
            "permanent one deleted" => [pending with { Created = Now.AddDays(-90), NeverExpires = true }, newest],
            _ => [older, newest],
        };
        _site.List(backups);

        var status = Check();
        var finding = Assert.Single(BackupFindings.Of(_site.Layout.Root, [status]));

        Assert.Equal(problems, string.Join(", ", status.Problems.Select(problem => $"{problem.Kind} {(problem.IsFault ? "fault" : "warning")}")));
        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
        Assert.Equal((status.IsFailing, problems.Length > 0), (finding.IsFault, finding.Remedy is not null));
    }

    [Theory]
    [InlineData(59, false)]
    [InlineData(61, true)]
    public void Lack_of_a_backup_is_a_fault_only_an_hour_after_the_repository_was_chosen(int minutes, bool isFailing)
    {
        _site.List();
        File.SetLastWriteTimeUtc(_site.Regions.RecordFile(Region), Now.AddMinutes(-minutes).UtcDateTime);

        Assert.Equal(isFailing, Check().IsFailing);
    }

    [Theory]
    [InlineData(Region, true)]
    [InlineData("xx-east-2", false)]
    public void Failed_repository_matters_only_when_the_cluster_uses_it(string region, bool isFailing)
    {
        _site.List(Entry('a'));
        _site.Api.Change(record => record with { StoreFaults = [new(region, "full", [])] });

        Assert.Equal(isFailing, Check().IsFailing);
    }

    [Theory]
    [InlineData(0.5, false, 'b')]
    [InlineData(0.5, true, 'a')]
    [InlineData(2, false, 'a')]
    public void Newer_whole_backup_of_another_machine_decides_which_keys_are_at_risk(double age, bool isMissing, char newest)
    {
        _site.List(Entry('a', 1), Entry('b', age) with { IsForeign = true, IsMissing = isMissing });

        var status = Check();

        Assert.Equal(Now.AddDays(-1), status.Last);
        Assert.Equal(_site.Known(newest).Position, status.Position);
        Assert.Equal(_site.Known(newest).Created, status.LastOfAnyMachine);
    }

    [Theory]
    [InlineData(false, "first.backup", true)]
    [InlineData(false, "first-fork-a.backup", false)]
    [InlineData(true, "first.backup", false)]
    public void Manual_backup_counts_only_without_a_repository(bool hasRepository, string name, bool counts)
    {
        using var site = new BackupSite(hasRepository);
        site.Deploy();
        site.List();
        File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(site.Layout.Backups).FullName, name), ContentOf(Entry('a', 1)));

        Assert.Equal(counts, Assert.Single(BackupCheck.Run(site.Layout, Now)).Last == Now.AddDays(-1));
    }

    [Fact]
    public void Unreadable_record_is_a_fault()
    {
        File.WriteAllText(_site.Layout.ApiFile, "{");

        Assert.True(Check().Problems is [{ Kind: BackupProblemKind.Unreadable, IsFault: true }]);
    }

    [Fact]
    public async Task Doctor_distinguishes_whole_damaged_and_unreadable_backups()
    {
        _site.List(_site.Put(Entry('a')));
        var version = _site.Regions.ReadVersion(Region);
        Assert.Equal(FindingKind.Passed, await ReadAsync());

        _site.FlipBit('a');
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());
        Assert.NotEqual(version, _site.Regions.ReadVersion(Region));

        _site.Put(Entry('a') with { Position = new(9, 9) });
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());

        _site.Put(Entry('a'), key: OtherKey);
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());

        _site.List(_site.Put(Entry('a')) with { Sha256 = null });
        Assert.Equal(FindingKind.BackupDue, await ReadAsync());

        File.Delete(_site.PathOf('a', ".backup"));
        Assert.Equal(FindingKind.BackupsNotStored, await ReadAsync());

        async Task<FindingKind> ReadAsync() => Assert.Single(await StoredBackupCheck.RunAsync(_site.Layout, Cancel)).Kind;
    }

    [Theory]
    [InlineData(4UL, true)]
    [InlineData(5UL, false)]
    public void Backup_of_a_later_epoch_than_the_cluster_is_a_fault_and_protects_no_keys(ulong epoch, bool isOutranked)
    {
        _site.List(Entry('a', 1), Entry('b', 0.5) with { IsForeign = true, Position = new(5, 1) });
        var hsm = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new());

        var status = Assert.Single(BackupCheck.Run(_site.Layout, Now, [hsm with { Epoch = epoch }, hsm with { Cluster = OtherCluster, Epoch = 9 }]));

        Assert.Equal(isOutranked, status.Problems is [{ Kind: BackupProblemKind.Outranked, IsFault: true }]);
        Assert.Equal(_site.Known(isOutranked ? 'a' : 'b').Position, status.Position);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Former_repository_is_a_fault_only_while_a_backup_is_missing(bool isMissing)
    {
        _site.List(Entry('a', 1) with { IsMissing = isMissing }, Entry('b'));
        _site.Regions.Replace(Region, _site.Settings with { Store = _site.NewFolder("next") }, Convert.ToHexStringLower(RegionKey), hasLogs: true);

        var problem = Check().Problems.SingleOrDefault();

        Assert.Equal(isMissing, problem is { Kind: BackupProblemKind.Missing, IsFault: true });
        Assert.Contains(isMissing ? $"former repository {_site.Settings.Store} yet" : "", problem?.Text ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 0.5, true)]
    [InlineData(true, 2, false)]
    [InlineData(false, 0.5, false)]
    public void Manual_backup_without_the_KMS_is_a_warning_while_it_is_the_newest(bool hasKms, double age, bool warns)
    {
        _site.List(Entry('a', 1) with { HasKms = hasKms });
        File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(_site.Layout.Backups).FullName, "first.backup"), ContentOf(Entry('b', age)));

        Assert.Equal(warns, Check().Problems is [{ Kind: BackupProblemKind.WithoutKms, IsFault: false }]);
    }

    [Theory]
    [InlineData(Cluster, true)]
    [InlineData(OtherCluster, false)]
    public void Waiting_KMS_is_a_fault_of_its_own_cluster(string waiting, bool isFault)
    {
        _site.List(Entry('a'));
        new RestoredKmsFolder(_site.Layout).Reserve(waiting, replacesKms: false);
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));

        Assert.Equal(isFault, Check().Problems is [{ Kind: BackupProblemKind.KmsNotRestored, IsFault: true }]);
    }

    [Fact]
    public void Each_problem_names_its_backup_and_only_restorable_backups_count()
    {
        var (a, b, store) = (Entry('a', 1), Entry('b'), _site.Settings.Store);
        var overdue = $"{Cluster} was last backed up on 2029-12-30";
        (BackupEntry[] Backups, string Texts)[] cases =
        [
            ([a, _site.Keep(Entry('w', 1))], $"{IdOf('w')} of {Cluster} has not reached the repository {store} for over an hour"),
            ([a, Entry('w', 1) with { Restored = Now }], ""),
            ([Entry('a', 2), Entry('w')], overdue),
            ([Entry('a', 2), b with { IsDeleted = true }, Entry('c') with { State = BackupState.Creating }], overdue),
            (
                [Entry('a', 2), b with { IsMissing = true, Damage = "changed" }],
                $"{b.Backup}, the newest backup of {Cluster}, is no longer in the repository {store}"
            ),
            ([a with { Damage = "changed" }, Entry('w')], $"{a.Backup}, the newest backup of {Cluster}, is damaged in the repository {store}: changed"),
            ([a with { IsMissing = true }, Entry('b', 2)], $"the repository {store} no longer has 1 of the older backups of {Cluster}\n{overdue}"),
            (
                [a with { Damage = "x" }, b with { Damage = "y" }, Entry('c')],
                $"the repository {store} has damaged 2 of the older backups of {Cluster}, such as {b.Backup}"
            ),
            ([a with { Position = new(1, 1) { UnusableKeys = 1 } }, b], ""),
            ([a, b with { Position = new(2, 1) { UnusableKeys = 1 } }], $"the HSM can't decrypt 1 of the keys in {b.Backup}, the newest backup of {Cluster}"),
        ];

        Assert.All(cases, one => Assert.Equal(one.Texts, ProblemsOf(one.Backups)));
    }

    [Fact]
    public void Only_a_whole_earlier_backup_in_the_same_repository_outranks_the_newest()
    {
        _site.Regions.Replace("xx-east-2", _site.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        var high = Entry('a', 1) with { Position = new(5, 1), IsForeign = true };
        BackupEntry[] harmless =
        [
            high with
            {
                Origin = new(Region, IdOf('z'), Now),
            },
            high with
            {
                IsDeleted = true,
            },
            high with
            {
                IsMissing = true,
            },
            high with
            {
                Damage = "changed",
            },
            high with
            {
                Content = OtherCluster,
            },
            high with
            {
                Store = "xx-east-2",
            },
            high with
            {
                Position = Entry('b').Position,
                Created = Now.AddHours(1),
            },
        ];
        var text = $"a restore of {Cluster} would choose {high.Backup} of epoch 5, although it is older than the newest backup";

        Assert.All(harmless, earlier => Assert.Equal("", ProblemsOf(earlier, Entry('b'))));
        Assert.Equal("", ProblemsOf(high, Entry('b') with { IsFound = true }));
        Assert.Equal(text, ProblemsOf(high, Entry('b'), Entry('c') with { Position = new(6, 1), IsForeign = true }));
    }

    [Fact]
    public void Early_deletions_are_counted_by_the_retention_of_their_cluster_and_the_first_is_named()
    {
        var pending = Entry('a', 6) with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(1), Position = null };
        _site.List(
            pending with
            {
                Deletion = Now.AddDays(5),
            },
            pending with
            {
                Backup = IdOf('b'),
                Deletion = Now.AddDays(2),
            },
            pending with
            {
                Backup = IdOf('c'),
                IsDeleted = true,
            },
            pending with
            {
                Backup = IdOf('d'),
                Content = OtherCluster,
            },
            pending with
            {
                Backup = IdOf('e'),
                Created = Now.AddDays(-7),
            },
            Entry('f')
        );
        _site.Api.Change(record => record.With(Owner with { RetentionDays = 7 }));

        Assert.Equal(
            $"the deletion of 2 of the backups of {Cluster} is scheduled before their retention time is over, first of {IdOf('b')} on 2030-01-03",
            Assert.Single(Check().Problems).Text
        );
    }

    [Fact]
    public void Failed_repository_is_the_only_problem_of_its_backups()
    {
        _site.Api.Change(record => record with { StoreFaults = [new(Region, "full", [])] });

        Assert.Equal($"backups of {Cluster} do not reach the repository {_site.Settings.Store}: full", ProblemsOf(Entry('a') with { IsMissing = true }));
    }

    [Fact]
    public void Backup_without_the_KMS_does_not_count_when_the_cluster_has_one()
    {
        _site.List(Entry('a', 1) with { HasKms = true }, Entry('b') with { IsFound = true });
        Assert.Equal(Now.AddDays(-1), Check().Last);

        WriteKmsSettings();
        _site.List(Entry('a', 0.5) with { HasKms = null }, Entry('b'));
        Assert.Equal(Now.AddDays(-0.5), Check().Last);
    }

    [Theory]
    [InlineData(true, 59, false)]
    [InlineData(false, 59, false)]
    [InlineData(false, -61, true)]
    public void Lack_of_a_backup_is_only_a_warning_after_the_servers_have_started_or_got_a_KMS(bool isStart, int minutesAgo, bool isFailing)
    {
        _site.List();
        WriteKmsSettings();
        File.WriteAllText(_site.Layout.ServersSocket, "");
        File.SetLastWriteTimeUtc(isStart ? _site.Layout.ServersSocket : _site.Layout.KmsFile, Now.AddMinutes(-minutesAgo).UtcDateTime);

        Assert.Equal(isFailing, Assert.Single(Check().Problems).IsFault);
    }

    [Fact]
    public void New_cluster_needs_no_backup_yet()
    {
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed() with { Created = Now.AddHours(-30) }] });

        var status = Check();

        Assert.Empty(status.Problems);
        Assert.Empty(BackupFindings.Of(_site.Layout.Root, [status]));
    }

    [Fact]
    public void Backups_of_other_machines_count_only_when_they_can_restore_this_cluster()
    {
        var foreign = Entry('b') with { IsForeign = true };
        _site.List(
            Entry('a', 1),
            foreign with
            {
                State = BackupState.Creating,
            },
            foreign with
            {
                Backup = IdOf('c'),
                IsDeleted = true,
            },
            foreign with
            {
                Backup = IdOf('d'),
                Origin = new(Region, IdOf('z'), Now),
            },
            foreign with
            {
                Backup = IdOf('e'),
                Content = OtherCluster,
            }
        );
        var sealedHsm = new HsmStatus(Maker, Cluster, HsmRunState.Sealed, "", "file", "127.0.0.1", "", true, 1, 1, 0, 0, 1, new());

        var status = Assert.Single(BackupCheck.Run(_site.Layout, Now, [sealedHsm]));

        Assert.Empty(status.Problems);
        Assert.Equal((Cluster, Region), (status.Cluster, status.Region));
        Assert.Equal(_site.Settings.Store, status.Store);
        Assert.Equal(Now.AddDays(-1), status.LastOfAnyMachine);
        Assert.Equal(Entry('a').Position, status.Position);
    }

    [Fact]
    public void Newest_manual_backup_of_the_cluster_gives_the_position_without_a_repository()
    {
        File.Delete(_site.Regions.RecordFile(Region));
        _site.List(Entry('a', 1), Entry('z') with { IsForeign = true });
        Directory.CreateDirectory(_site.Layout.Backups);
        foreach (var backup in new[] { Entry('b', 0.75), Entry('c', 0.5), Entry('d') with { Content = OtherCluster } })
        {
            var file = Path.Combine(_site.Layout.Backups, backup.Backup + ".backup");
            File.WriteAllBytes(file, ContentOf(backup));
            backup.Position!.Record(_site.Layout, file);
        }

        var status = Check();

        Assert.Equal(Now.AddDays(-0.5), status.Last);
        Assert.Equal(Entry('c').Position, status.Position);
        Assert.True(status is { Store: null, LastOfAnyMachine: null, Problems: [] });
    }

    [Fact]
    public async Task Doctor_names_the_backup_and_the_command_and_skips_known_damage()
    {
        _site.List(_site.Put(Entry('a')), _site.Put(Entry('b')) with { Damage = "known" });
        _site.FlipBit('a');

        var finding = Assert.Single(await StoredBackupCheck.RunAsync(_site.Layout, Cancel));

        Assert.Equal((Cluster, $"{IdOf('a')} of {Cluster} is damaged in {_site.Settings.Store}: its content has changed"), (finding.Subject, finding.Text));
        Assert.EndsWith($"--cluster {Cluster} --region {Region}", finding.Remedy, StringComparison.Ordinal);

        await File.WriteAllTextAsync(_site.Layout.ApiFile, "{", Cancel);
        Assert.Empty(await StoredBackupCheck.RunAsync(_site.Layout, Cancel));
    }

    [Fact]
    public async Task Each_cluster_is_checked_and_read_back()
    {
        var other = Owner with { Cluster = OtherCluster };
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed(), other.ToDeployed()] });
        _site.List(_site.Put(Entry('a')), _site.Put(Entry('b', 2) with { Content = OtherCluster }));
        _site.Api.Change(record => record.With(other));

        var findings = BackupFindings.Of(_site.Layout.Root, BackupCheck.Run(_site.Layout, Now)).Concat(await StoredBackupCheck.RunAsync(_site.Layout, Cancel));

        string[] texts =
        [
            $"{Cluster} was backed up on 2030-01-01, to {_site.Settings.Store}",
            $"{OtherCluster} was last backed up on 2029-12-30",
            $"{IdOf('a')} of {Cluster} was read back from {_site.Settings.Store}, and is whole",
            $"{IdOf('b')} of {OtherCluster} was read back from {_site.Settings.Store}, and is whole",
        ];
        Assert.Equal(texts, findings.Select(finding => finding.Text).ToArray());
    }

    [Fact]
    public void Each_failed_repository_with_own_backups_of_the_cluster_causes_a_warning()
    {
        var east = _site.Settings with { Store = _site.NewFolder("east") };
        _site.Regions.Replace("xx-east-2", east, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.Api.Change(record => record with { StoreFaults = [new("xx-east-2", "full", []), new(Region, "away", [])] });
        var inEast = Entry('a') with { Store = "xx-east-2" };
        var ofTarget = $"backups of {Cluster} do not reach the repository {_site.Settings.Store}: away";

        Assert.Equal(ofTarget, ProblemsOf(inEast with { IsForeign = true }));
        Assert.Equal(ofTarget, ProblemsOf(inEast with { Content = OtherCluster }));
        Assert.Equal($"backups of {Cluster} do not reach the repository {east.Store}: full\n{ofTarget}", ProblemsOf(inEast));

        BackupFindings.Warn(_site.Layout.Root, [Check()], _site);
        Assert.Equal(2, _site.Reports.Count);
    }

    [Fact]
    public void Cluster_has_the_highest_epoch_of_its_serving_HSMs()
    {
        _site.List(Entry('a') with { Position = new(5, 1) });
        var hsm = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new());

        var behind = Assert.Single(BackupCheck.Run(_site.Layout, Now, [hsm with { Epoch = 4 }]));
        var current = Assert.Single(BackupCheck.Run(_site.Layout, Now, [hsm with { Epoch = 4 }, hsm with { Epoch = 5 }]));

        Assert.Contains($"{IdOf('a')} of epoch 5, but the cluster has only epoch 4.", Assert.Single(behind.Problems).Text, StringComparison.Ordinal);
        Assert.Empty(current.Problems);
    }

    [Fact]
    public void One_fault_among_warnings_fails_the_backups()
    {
        _site.List(Entry('a', 1) with { IsMissing = true }, Entry('b') with { Position = new(2, 1) { UnusableKeys = 1 } });

        Assert.True(Check() is { Problems: [{ IsFault: false }, { IsFault: true }], IsFailing: true });
    }

    private void WriteKmsSettings()
    {
        Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "kms"));
        File.WriteAllText(_site.Layout.KmsFile, $$"""{"format":1,"cluster":"{{Cluster}}","server":"kms-1"}""");
    }

    private string ProblemsOf(params BackupEntry[] backups)
    {
        _site.List(backups);
        return string.Join('\n', Check().Problems.Select(problem => problem.Text));
    }

    private BackupStatus Check() => Assert.Single(BackupCheck.Run(_site.Layout, Now));
}
