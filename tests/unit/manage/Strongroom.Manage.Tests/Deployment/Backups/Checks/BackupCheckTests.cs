using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

public sealed class BackupCheckTests : CheckedSite
{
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
    [InlineData("deleted by another machine", "Scheduled warning", "on 2030-01-08")]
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
            "waiting briefly" => [older, Site.Keep(newest with { Created = Now.AddMinutes(-60) })],
            "waiting long" => [older, Site.Keep(newest with { Created = Now.AddMinutes(-61) })],
            "newest missing" => [older, newest with { IsMissing = true }],
            "older missing" => [older with { IsMissing = true }, newest],
            "newest damaged" => [older, newest with { Damage = "changed" }],
            "older damaged" => [older with { Damage = "changed" }, newest],
            "unusable keys" => [older, newest with { Position = new(2, 1) { UnusableKeys = 2 } }],
            "KMS failed" => [older with { HasKms = true }, newest with { KmsFault = "broken" }],
            "KMS repaired" => [older with { KmsFault = "broken" }, newest with { HasKms = true }],
            "outranked" => [older with { Position = new(5, 1), IsForeign = true }, newest],
            "deleted early" => [pending, newest],
            "deleted by another machine" => [pending with { DeletionCause = DeletionCause.Announced }, newest],
            "expired" => [pending with { DeletionCause = DeletionCause.Expired }, newest],
            "extra deleted" => [pending with { IsExtra = true }, newest],
            "old one deleted" => [pending with { Created = Now.AddDays(-90) }, newest],
            "permanent one deleted" => [pending with { Created = Now.AddDays(-90), NeverExpires = true }, newest],
            _ => [older, newest],
        };
        Site.List(backups);

        var status = Check();
        var finding = Assert.Single(BackupFindings.Of(Site.Layout.Root, [status]));

        Assert.Equal(problems, string.Join(", ", status.Problems.Select(problem => $"{problem.Kind} {(problem.IsFault ? "fault" : "warning")}")));
        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
        Assert.Equal((status.IsFailing, problems.Length > 0), (finding.IsFault, finding.Remedy is not null));
    }

    [Theory]
    [InlineData(Region, true)]
    [InlineData("xx-east-2", false)]
    public void Failed_repository_matters_only_when_the_cluster_uses_it(string region, bool isFailing)
    {
        Site.List(Entry('a'));
        Site.Api.Change(record => record with { StoreFaults = [new(region, "full", [])] });

        Assert.Equal(isFailing, Check().IsFailing);
    }

    [Fact]
    public void Unreadable_record_is_a_fault()
    {
        File.WriteAllText(Site.Layout.ApiFile, "{");

        Assert.True(Check().Problems is [{ Kind: BackupProblemKind.Unreadable, IsFault: true }]);
        Assert.Equal(Cluster, Check().Cluster);
        var problem = Check().Problems[0];
        Assert.Equal($"the backups of {Cluster} can't be checked: {problem.Origin}", problem.Text);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Former_repository_is_a_fault_only_while_a_backup_is_missing(bool isMissing)
    {
        Site.List(Entry('a', 1) with { IsMissing = isMissing }, Entry('b'));
        Site.Regions.Replace(Region, Site.Settings with { Store = Site.NewFolder("next") }, Convert.ToHexStringLower(RegionKey), hasLogs: true);

        var problem = Check().Problems.SingleOrDefault();

        Assert.Equal(isMissing, problem is { Kind: BackupProblemKind.Missing, IsFault: true });
        Assert.Contains(isMissing ? $"former repository {Site.Settings.Store} yet" : "", problem?.Text ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 0.5, true)]
    [InlineData(true, 2, false)]
    [InlineData(false, 0.5, false)]
    public void Manual_backup_without_the_KMS_is_a_warning_while_it_is_the_newest(bool hasKms, double age, bool warns)
    {
        Site.List(Entry('a', 1) with { HasKms = hasKms });
        File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(Site.Layout.Backups).FullName, "first.backup"), ContentOf(Entry('b', age)));

        Assert.Equal(warns, Check().Problems is [{ Kind: BackupProblemKind.WithoutKms, IsFault: false }]);
    }

    [Theory]
    [InlineData(Cluster, true)]
    [InlineData(OtherCluster, false)]
    public void Waiting_KMS_is_a_fault_of_its_own_cluster(string waiting, bool isFault)
    {
        Site.List(Entry('a'));
        new RestoredKmsFolder(Site.Layout).Reserve(waiting, replacesKms: false);
        Directory.CreateDirectory(Path.Combine(Site.Layout.RestoredKms.Root, "kms"));

        Assert.Equal(isFault, Check().Problems is [{ Kind: BackupProblemKind.KmsNotRestored, IsFault: true }]);
    }

    [Fact]
    public void Each_problem_names_its_backup_and_only_restorable_backups_count()
    {
        var (a, b, store) = (Entry('a', 1), Entry('b'), Site.Settings.Store);
        var overdue = $"{Cluster} was last backed up on 2029-12-30";
        (BackupEntry[] Backups, string Texts)[] cases =
        [
            ([a, Site.Keep(Entry('w', 1))], $"{IdOf('w')} of {Cluster} has not reached the repository {store} for over an hour"),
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
    public void Early_deletions_are_counted_by_the_retention_of_their_cluster_and_the_first_is_named()
    {
        var pending = Entry('a', 6) with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(1), Position = null };
        Site.List(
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
        Site.Api.Change(record => record.With(Owner with { RetentionDays = 7 }));

        Assert.Equal(
            $"the deletion of 2 of the backups of {Cluster} is scheduled before their retention time is over, first of {IdOf('b')} on 2030-01-03",
            Assert.Single(Check().Problems).Text
        );
    }

    [Fact]
    public void Failed_repository_is_the_only_problem_of_its_backups()
    {
        Site.Api.Change(record => record with { StoreFaults = [new(Region, "full", [])] });

        Assert.Equal($"backups of {Cluster} do not reach the repository {Site.Settings.Store}: full", ProblemsOf(Entry('a') with { IsMissing = true }));
    }

    [Fact]
    public void Backup_without_the_KMS_does_not_count_when_the_cluster_has_one()
    {
        Site.List(Entry('a', 1) with { HasKms = true }, Entry('b') with { IsFound = true });
        Assert.Equal(Now.AddDays(-1), Check().Last);

        WriteKmsSettings();
        Site.List(Entry('a', 0.5) with { HasKms = null }, Entry('b'));
        Assert.Equal(Now.AddDays(-0.5), Check().Last);
    }

    [Fact]
    public void Each_failed_repository_with_own_backups_of_the_cluster_causes_a_warning()
    {
        var east = Site.Settings with { Store = Site.NewFolder("east") };
        Site.Regions.Replace("xx-east-2", east, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        Site.Api.Change(record => record with { StoreFaults = [new("xx-east-2", "full", []), new(Region, "away", [])] });
        var inEast = Entry('a') with { Store = "xx-east-2" };
        var ofTarget = $"backups of {Cluster} do not reach the repository {Site.Settings.Store}: away";

        Assert.Equal(ofTarget, ProblemsOf(inEast with { IsForeign = true }));
        Assert.Equal(ofTarget, ProblemsOf(inEast with { Content = OtherCluster }));
        Assert.Equal($"backups of {Cluster} do not reach the repository {east.Store}: full\n{ofTarget}", ProblemsOf(inEast));

        BackupFindings.Warn(Site.Layout.Root, [Check()], Site);
        Assert.Equal(2, Site.Reports.Count);

        Site.Api.Change(record => record with { StoreFaults = [new("xx-east-2", "full", [])] });
        var problems = ProblemsOf(inEast, Entry('b') with { IsMissing = true });
        Assert.EndsWith($"is no longer in the repository {Site.Settings.Store}", problems, StringComparison.Ordinal);
    }

    [Fact]
    public void Repository_of_another_region_is_checked_when_the_cluster_uses_it()
    {
        const string East = "xx-east-2";
        var key = Convert.ToHexStringLower(RegionKey);
        File.Delete(Site.Regions.RecordFile(Region));
        Site.Regions.Replace(East, Site.Settings, key, hasLogs: true);
        File.SetLastWriteTimeUtc(Site.Regions.RecordFile(East), Now.UtcDateTime);
        Site.List();
        Assert.True(Check().Problems is [{ Kind: BackupProblemKind.Overdue, IsFault: false }]);

        Site.List(Entry('a', 1) with { Position = new(5, 1) }, Entry('b'));
        Assert.Equal(BackupProblemKind.Outranked, Assert.Single(Check().Problems).Kind);

        Site.Regions.Replace(East, Site.Settings with { Store = Site.NewFolder("next") }, key, hasLogs: true);
        var problems = ProblemsOf(Entry('a', 1) with { IsMissing = true }, Entry('b'));
        Assert.Contains($"former repository {Site.Settings.Store} yet", problems, StringComparison.Ordinal);
    }

    [Fact]
    public void Manual_backup_without_the_KMS_is_a_warning_when_no_complete_backup_exists()
    {
        WriteKmsSettings();
        var folder = Directory.CreateDirectory(Site.Layout.Backups).FullName;
        File.WriteAllBytes(Path.Combine(folder, "first.backup"), ContentOf(Entry('a')));

        Assert.True(Check().Problems is [{ Kind: BackupProblemKind.WithoutKms }, { Kind: BackupProblemKind.Overdue }]);
    }

    [Fact]
    public void One_fault_among_warnings_fails_the_backups()
    {
        Site.List(Entry('a', 1) with { IsMissing = true }, Entry('b') with { Position = new(2, 1) { UnusableKeys = 1 } });

        Assert.True(Check() is { Problems: [{ IsFault: false }, { IsFault: true }], IsFailing: true });
    }
}
