using System.Security.Cryptography;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Audit.Verification;
using Strongroom.Deployment;
using Strongroom.Evidence;
using Strongroom.Evidence.Gathering;
using Strongroom.Evidence.Sections;
using static Strongroom.Manage.Tests.Evidence.WrittenLog;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>Statements about histories that take months, or that need a damaged log.</summary>
public sealed class LogHistoryTests : IDisposable
{
    private const ulong SessionKey = (1UL << 62) + 1;

    private readonly WrittenLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Roles_list_each_tenure_that_overlaps_the_period()
    {
        foreach (var (user, from, to) in new[] { ("early", 1, 9), ("twice", 9, 11), ("twice", 12, 30), ("late", 30, 40) })
        {
            _log.Add(from, AuditOperation.CreateUser, user: user);
            _log.Add(to, AuditOperation.DeleteUser, user: user);
        }

        var roles = UserStatements.DescribeRoles([new("older", 2, false, true, false)], History(since: 10));

        Assert.Equal(
            [
                "older has had the role crypto-user since a time that the logs do not show. The user has a second factor.",
                "twice had the role crypto-user from 2026-01-10 00:00:00 UTC to 2026-01-12 00:00:00 UTC.",
                "twice had the role crypto-user from 2026-01-13 00:00:00 UTC to 2026-01-31 00:00:00 UTC.",
            ],
            roles.Select(statement => statement.Text)
        );
    }

    [Fact]
    public void Copy_of_a_key_is_as_old_as_its_source()
    {
        _log.Add(1, AuditOperation.GenerateKey, key: 5);
        _log.Add(15, AuditOperation.CopyObject, key: 6, second: 5);
        _log.Add(15, AuditOperation.CopyObject, key: 8, second: 7);

        var history = History(since: 10);

        Assert.Equal([Day(1), Day(15)], history.OriginOf(6).Select(entry => entry.Event.Time));
        Assert.Empty(history.OriginOf(8));
    }

    [Fact]
    public void Session_keys_are_counted_but_their_copies_and_exports_are_listed()
    {
        _log.Add(1, AuditOperation.GenerateKey, key: SessionKey);
        _log.Add(1, AuditOperation.CopyObject, key: SessionKey + 1, second: 5);
        _log.Add(1, AuditOperation.WrapKey, key: SessionKey, second: SessionKey + 1);

        var history = History();

        Assert.Equal(1, history.SessionKeys);
        Assert.Equal(AuditOperation.CopyObject, Assert.Single(history.InPeriod(Topic.KeyCreation)).Event.Operation);
        Assert.Single(history.InPeriod(Topic.KeyExport));
    }

    [Fact]
    public void Clock_that_went_back_is_found()
    {
        _log.Add(2, AuditOperation.Sign);
        _log.Add(1.99999, AuditOperation.Sign);
        _log.Add(1, AuditOperation.Sign);

        Assert.Equal(3UL, Assert.Single(History().ClockSteps).After.Event.Sequence);
    }

    [Fact]
    public void Failed_backup_is_not_counted()
    {
        _log.Add(1, AuditOperation.BackupEnd, detail: "/full/disk: failed");

        var statements = BackupStatements.DescribeAll(History()).ToArray();

        Assert.Equal(0, (int)statements[0].Facts["backups"]!);
        Assert.True(statements[^1].NeedsAttention);
    }

    [Fact]
    public void Changed_log_is_a_gap_and_its_later_entries_are_not_named()
    {
        _log.Add(1, AuditOperation.DestroyObject, key: 1);
        _log.Sign();
        _log.Add(2, AuditOperation.DestroyObject, key: 2, detail: "true");
        _log.Sign();
        var path = LogFiles.Segments(_log.Folder)[0].Path;
        var bytes = File.ReadAllBytes(path);
        "fake"u8.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf("true"u8)));
        File.WriteAllBytes(path, bytes);

        var history = History();

        Assert.Equal(1UL, Assert.Single(history.InPeriod(Topic.KeyDestruction)).Event.Key);
        Assert.Contains("is not intact", Assert.Single(Gaps(history)), StringComparison.Ordinal);
    }

    [Fact]
    public void Deleted_segments_are_a_gap_only_if_the_period_needs_them()
    {
        _log.Add(1, AuditOperation.Sign);
        _log.NextSegment();
        _log.Cut();
        _log.Add(5, AuditOperation.Sign);

        Assert.Contains("were deleted", Assert.Single(Gaps(History(since: 4))), StringComparison.Ordinal);
        Assert.Empty(Gaps(History(since: 6)));
    }

    [Theory]
    [InlineData(AuditOperation.WithdrawHsm, "hsm-zzzzzzzzzzz was removed")]
    [InlineData(AuditOperation.RestoreEnd, "The cluster was restored")]
    public void Missing_log_of_a_former_hsm_is_a_gap(AuditOperation operation, string gap)
    {
        _log.Add(5, operation, detail: "hsm-zzzzzzzzzzz, by alice");

        Assert.StartsWith(gap, Assert.Single(Gaps(History())), StringComparison.Ordinal);
        Assert.Empty(Gaps(History(since: 6)));
    }

    [Fact]
    public void Excerpt_leads_to_the_signed_chain_value_across_segments()
    {
        _log.Add(1, AuditOperation.Sign);
        _log.Sign();
        _log.Add(1, AuditOperation.Login);
        Assert.Null(Find());
        _log.NextSegment();
        _log.Sign();

        var excerpt = Find()!;

        Assert.Equal(5, excerpt.Records.Count); // the login, closing, opening and two subjects
        Assert.Equal(
            excerpt.Head.Chain.ToArray(),
            excerpt.Records.Aggregate(excerpt.Before.ToArray(), (chain, record) => SHA256.HashData([.. chain, .. record]))
        );

        LogExcerpt? Find() => LogExcerpt.Find(LogFiles.Segments(_log.Folder), record => record is EventRecord { Operation: AuditOperation.Login });
    }

    [Theory]
    [InlineData("2026-01-02", "2026-01-03", 1, 3)]
    [InlineData("2026-01-02T12:00:00Z", "2026-01-03T14:00+02:00", 1.5, 2.5)]
    [InlineData("2026-01-02T12:00:00.000000", "9999-12-31", 1.5, 100)]
    public void Period_includes_its_last_day_and_ends_now_at_the_latest(string since, string until, double from, double to) =>
        Assert.Equal(new Period(Day(from), Day(to)), Period.Parse(since, until, now: Day(100)));

    [Theory]
    [InlineData("2026-02-30", null)]
    [InlineData("2026-01-05", "2026-01-04")]
    [InlineData("2027-01-01", null)]
    public void Invalid_or_empty_period_is_refused(string since, string? until) =>
        Assert.Throws<RefusalException>(() => Period.Parse(since, until, now: Day(100)));

    private static List<string> Gaps(LogHistory history)
    {
        var gaps = new List<string>();
        LogStatements.DescribeVerification(history, gaps);
        return gaps;
    }

    // The period ends on day 20.
    private LogHistory History(int? since = null)
    {
        _log.Sign();
        return new LogHistory([_log.Verify()], new Period(since is { } day ? Day(day) : null, Day(20)));
    }
}
