using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Retention;

public sealed class RepositoryExpiryTests : IDisposable
{
    private readonly BackupSite _site = new();

    // The newest file gives the repository's time.
    public RepositoryExpiryTests() => _site.Write("readme", [], Now);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(30, false, 40, ".deleting", 7, true)]
    [InlineData(30, false, 40, ".deleting", 6.9, false)]
    [InlineData(30, false, 30, ".deleting", 7, true)]
    [InlineData(30, false, 29.9, ".deleting", 7, false)]
    [InlineData(3, false, 10, ".deleting", 3, true)]
    [InlineData(30, false, 40, ".expiring", 9, false)]
    [InlineData(30, false, 40, ".replaced", 9, false)]
    [InlineData(30, true, 2, ".replaced", 1, true)]
    [InlineData(30, true, 2, ".replaced", 0.9, false)]
    public async Task Backup_is_deleted_when_it_and_its_notice_are_old_enough(
        int keptDays,
        bool isExtra,
        double age,
        string notice,
        double noticeAge,
        bool isDeleted
    )
    {
        _site.Put(Entry('a', age) with { IsExtra = isExtra });
        _site.Put(Entry('b'));
        _site.Announce('a', notice, noticeAge);

        Assert.Equal(0, await RunAsync(keptDays));

        Assert.All([".backup", ".json", notice], ending => Assert.Equal(!isDeleted, _site.Has('a', ending)));
        Assert.Contains($"deleted {(isDeleted ? 1 : 0)} of 2", _site.Output, StringComparison.Ordinal);
        Assert.Equal(!isExtra && age < keptDays, _site.Output.Contains("may be compromised", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("whole", false)]
    [InlineData("damaged", true)]
    [InlineData("truncated", true)]
    [InlineData("without the KMS", true)]
    [InlineData("unusable keys", true)]
    [InlineData("other cluster", true)]
    [InlineData("arrived earlier", true)]
    public async Task Last_backup_stays_until_a_whole_one_replaces_it_or_it_is_given_up(string newer, bool stays)
    {
        _site.Put(Entry('a', 50) with { HasKms = true });
        _site.Announce('a', daysAgo: 10);
        _site.Put(
            Entry('b', newer == "arrived earlier" ? 51 : 1) with
            {
                HasKms = newer != "without the KMS",
                Content = newer == "other cluster" ? OtherCluster : Cluster,
                Position = new(2, 1) { UnusableKeys = newer == "unusable keys" ? 1UL : 0UL },
            }
        );
        if (newer == "damaged")
        {
            _site.FlipBit('b');
        }
        else if (newer == "truncated")
        {
            _site.Write(IdOf('b') + ".backup", [1], Now.AddDays(-1));
        }

        await RunAsync(30);
        Assert.Equal(stays, _site.Has('a', ".backup"));

        await RunAsync(30, includingLastOf: Cluster);
        Assert.Equal((false, true), (_site.Has('a', ".backup"), _site.Has('b', ".backup")));
    }

    [Theory]
    [InlineData(21, null, true)]
    [InlineData(20, null, false)]
    [InlineData(21, Cluster, false)]
    public async Task Early_notice_counts_only_when_a_backup_has_arrived_after_the_kept_days(int newerAge, string? includingLastOf, bool stays)
    {
        _site.Put(Entry('a', 50));
        _site.Announce('a', daysAgo: 45);
        _site.Put(Entry('b', newerAge));

        await RunAsync(30, includingLastOf);

        Assert.Equal(stays, _site.Has('a', ".backup"));
    }

    [Theory]
    [InlineData(OtherCluster, false, true)]
    [InlineData(Cluster, false, false)]
    [InlineData(OtherCluster, true, false)]
    public async Task Early_notice_of_a_regular_backup_waits_for_a_late_backup_of_the_same_cluster(string clusterOfLate, bool isExtra, bool stays)
    {
        _site.Put(Entry('a', 50) with { IsExtra = isExtra });
        _site.Announce('a', daysAgo: 45);
        _site.Put(Entry('b', 21));
        _site.Put(Entry('c', 1) with { Content = clusterOfLate });

        await RunAsync(30);

        Assert.Equal((stays, true, true), (_site.Has('a', ".backup"), _site.Has('b', ".backup"), _site.Has('c', ".backup")));
        Assert.Equal(stays, _site.Output.Contains("its deletion was announced early", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Clock_that_is_ahead_deletes_nothing_early()
    {
        _site.Put(Entry('a', 40));
        _site.Announce('a', daysAgo: 1);
        _site.Put(Entry('b'));
        _site.Clock.Jump(TimeSpan.FromDays(100));

        await RunAsync(30);

        Assert.True(_site.Has('a', ".backup"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Old_leftovers_are_deleted_except_in_a_dry_run(bool isDryRun)
    {
        _site.Put(Entry('a', 50));
        _site.Put(Entry('b'));
        _site.Announce('a', daysAgo: 10);
        _site.Announce('c', daysAgo: 1);
        _site.Announce('d', daysAgo: 0.9);
        _site.Write("probe-aaaaaaaaaaa", [1], Now.AddDays(-2));
        _site.Write("notes.deleting", [], Now.AddDays(-2));

        await new RepositoryExpiry(_site.Settings, 30, _site, _site.Clock).RunAsync(isDryRun, Cancel);

        Assert.Equal((isDryRun, isDryRun, true), (_site.Has('a', ".backup"), _site.Has('c', ".deleting"), _site.Has('d', ".deleting")));
        Assert.Equal(isDryRun, File.Exists(Path.Combine(_site.Settings.Store, "probe-aaaaaaaaaaa")));
        Assert.True(File.Exists(Path.Combine(_site.Settings.Store, "notes.deleting")));
    }

    [Theory]
    [InlineData(-1, null, "0 to 3650")]
    [InlineData(3651, null, "0 to 3650")]
    [InlineData(30, OtherCluster, "has no backup of")]
    public async Task Mistyped_options_are_refused(int keptDays, string? includingLastOf, string cause)
    {
        _site.Put(Entry('a'));

        Assert.Contains(cause, (await Assert.ThrowsAsync<RefusalException>(() => RunAsync(keptDays, includingLastOf))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0, "is deleted.")]
    [InlineData("locks", 0, "stays until its object lock ends.")]
    [InlineData("can't delete", 1, "stays: s3://bucket/p/")]
    public async Task Refused_deletion_counts_as_a_failure_unless_the_backup_is_locked(string fault, int refused, string fate)
    {
        _site.Put(Entry('a'));
        _site.Announce('a');
        var bucket = BucketServer.CopyOf(_site.Settings);
        bucket.Fault = fault;
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        var expiry = new RepositoryExpiry(server.Settings, 0, _site, TimeProvider.System) { IncludingLastOf = Cluster };

        Assert.Equal(refused, await expiry.RunAsync(isDryRun: false, Cancel));

        Assert.Contains($"{IdOf('a')} {fate}", _site.Output, StringComparison.Ordinal);
        Assert.Contains($"deleted {(fault is "" ? 1 : 0)} of 1", _site.Output, StringComparison.Ordinal);
        Assert.Equal(fault is "" ? 1 : 4, bucket.Objects.Count);
        Assert.Equal(refused == 0 ? ProgressKind.Done : ProgressKind.Line, _site.Reports[^1].Kind);
    }

    [Fact]
    public async Task Repository_that_is_not_mounted_is_refused()
    {
        var expiry = new RepositoryExpiry(_site.Settings with { IsMarked = true }, 30, _site, _site.Clock);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => expiry.RunAsync(isDryRun: false, Cancel));

        Assert.Contains("is not mounted", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Longest_retention_is_accepted_and_an_empty_repository_is_refused()
    {
        Assert.EndsWith("has no backups.", (await Assert.ThrowsAsync<RefusalException>(() => RunAsync(30, Cluster))).Message, StringComparison.Ordinal);
        _site.Put(Entry('a'));

        Assert.Equal(0, await RunAsync(3650));

        Assert.Equal(new ProgressReport(ProgressKind.Done, $"deleted 0 of 1 backups in {_site.Settings.Store}"), Assert.Single(_site.Reports));
    }

    [Fact]
    public async Task Withdrawn_notice_deletes_nothing_and_a_backup_without_a_manifest_must_be_old()
    {
        _site.Put(Entry('a', 50));
        _site.Write(IdOf('a') + Notices.Deleting, [1], Now.AddDays(-10));
        _site.Write(IdOf('b') + ".backup", [1], Now.AddDays(-30));
        _site.Announce('b', Notices.Replaced, daysAgo: 2);
        _site.Write(IdOf('c') + ".backup", [1], Now.AddDays(-29));
        _site.Announce('c', Notices.Replaced, daysAgo: 2);
        _site.Put(Entry('d'));

        await RunAsync(30);

        Assert.Equal("acd", string.Concat("abcd".Where(letter => _site.Has(letter, ".backup"))));
    }

    [Fact]
    public async Task Repository_with_a_date_in_the_future_deletes_nothing_early()
    {
        _site.Put(Entry('a', 40));
        _site.Announce('a', daysAgo: 1);
        _site.Put(Entry('b', -100));

        await RunAsync(30);

        Assert.True(_site.Has('a', ".backup"));
    }

    [Fact]
    public async Task Each_due_backup_is_named_in_a_dry_run_and_then_deleted_with_all_its_notices()
    {
        _site.Put(Entry('a', 50));
        _site.Put(Entry('b', 49));
        _site.Put(Entry('c'));
        Array.ForEach([".deleting", ".deleting~x", ".replaced", ".expiring"], ending => _site.Announce('a', ending, daysAgo: 10));
        _site.Announce('b', daysAgo: 10);
        _site.Announce('z', ".expiring~x", daysAgo: 10);
        _site.Announce('c', ".expiring", daysAgo: 10);

        await new RepositoryExpiry(_site.Settings, 30, _site, _site.Clock).RunAsync(isDryRun: true, Cancel);
        await RunAsync(30);

        string[] lines =
        [
            $"{IdOf('b')} would be deleted.",
            $"{IdOf('a')} would be deleted.",
            "nothing was deleted",
            $"{IdOf('b')} is deleted.",
            $"{IdOf('a')} is deleted.",
            $"deleted 2 of 3 backups in {_site.Settings.Store}",
        ];
        var left = new DirectoryInfo(_site.Settings.Store).GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal);
        Assert.Equal(string.Join('\n', lines), _site.Output);
        Assert.Equal($"{IdOf('c')}.backup {IdOf('c')}.expiring {IdOf('c')}.json readme", string.Join(' ', left));
    }

    [Fact]
    public async Task Giving_up_one_cluster_keeps_the_last_backup_of_another()
    {
        _site.Put(Entry('a', 50));
        _site.Put(Entry('b', 50) with { Content = OtherCluster });
        _site.Announce('a', daysAgo: 10);
        _site.Announce('b', daysAgo: 10);

        await RunAsync(30, includingLastOf: OtherCluster);

        Assert.Equal((true, false), (_site.Has('a', ".backup"), _site.Has('b', ".backup")));
        Assert.EndsWith($"add --including-last-of {Cluster}.", _site.Reports[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backup_stays_and_the_run_fails_when_its_manifest_is_not_returned()
    {
        _site.Put(Entry('a'));
        _site.Announce('a');
        var bucket = BucketServer.CopyOf(_site.Settings);
        bucket.Withheld = $"p/{IdOf('a')}.json";
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        var expiry = new RepositoryExpiry(server.Settings, 0, _site, TimeProvider.System) { IncludingLastOf = Cluster };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => expiry.RunAsync(isDryRun: false, Cancel));

        Assert.StartsWith($"{IdOf('a')} may be the newest backup", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(4, bucket.Objects.Count);
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(21, true)]
    public async Task Notice_is_early_only_within_the_kept_days(int noticeAge, bool stays)
    {
        _site.Put(Entry('a', 50));
        _site.Announce('a', daysAgo: noticeAge);
        _site.Put(Entry('b', 45));

        await RunAsync(30);

        var advice = $"has arrived 30 days after it. To give it up, add --including-last-of {Cluster}.";
        Assert.Equal(stays, _site.Has('a', ".backup"));
        Assert.Equal(stays, _site.Output.Contains(advice, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Interrupted_deletion_leaves_the_notice_for_the_next_run()
    {
        _site.Put(Entry('a'));
        _site.Announce('a');
        var bucket = BucketServer.CopyOf(_site.Settings);
        var prefix = $"p/{IdOf('a')}";
        await using var server = await BucketServer.StartAsync(http =>
        {
            bucket.Fault = bucket.Objects.Count < 4 ? "can't delete" : "";
            return bucket.AnswerAsync(http);
        });
        var expiry = new RepositoryExpiry(server.Settings, 0, _site, TimeProvider.System) { IncludingLastOf = Cluster };

        Assert.Equal(1, await expiry.RunAsync(isDryRun: false, Cancel));

        var left = bucket.Objects.Keys.Order(StringComparer.Ordinal);
        Assert.Equal($"{prefix}.backup {prefix}.deleting p/readme", string.Join(' ', left));
    }

    private Task<int> RunAsync(int keptDays, string? includingLastOf = null) =>
        new RepositoryExpiry(_site.Settings, keptDays, _site, _site.Clock) { IncludingLastOf = includingLastOf }.RunAsync(isDryRun: false, Cancel);
}
