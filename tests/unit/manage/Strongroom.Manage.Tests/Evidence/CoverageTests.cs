using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Audit;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Evidence;
using Strongroom.Evidence.Gathering;
using Strongroom.Evidence.Sections;
using Strongroom.Trail;
using static Strongroom.Manage.Tests.Evidence.WrittenLog;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>
/// What evidence says about the period from day 10 to day 20. A log is written as "DAY OPERATION DETAIL" with "|" between its events. "!" after
/// the operation makes it fail, and "restart" begins another run. hsm-a answers now, and the log of hsm-b is a stored copy.
/// </summary>
public sealed class CoverageTests : IDisposable
{
    private const string Request = "11111111-2222-3333-4444-555555555555";

    private readonly WrittenLog _present = new("hsm-a");
    private readonly WrittenLog _former = new("hsm-b");
    private readonly TemporaryDirectory _calls = new();

    public void Dispose()
    {
        _present.Dispose();
        _former.Dispose();
        _calls.Dispose();
    }

    [Theory]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|12 Sign", "was removed only at 2026-01-16")]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|5 Sign", "was removed only at")]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|12 Stop", "was removed only at")]
    [InlineData("25 WithdrawHsm hsm-b, by x", "1 Start|19 Sign", "was removed only at")]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|12 EraseHsm hsm-b|13 Sign", "was removed only at")]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|12 EraseHsm! request to zeroize hsm-b", "was removed only at")]
    [InlineData("11 WithdrawHsm hsm-b may leave, by x|15 WithdrawHsm hsm-b, by x", "1 Start|12 Sign", "was removed only at")]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|14.9 EraseHsm hsm-b|14.9 Stop", null)]
    [InlineData("15 WithdrawHsm hsm-b, by x", "1 Start|12 EraseHsm hsm-b zeroized by a command", null)]
    [InlineData("25 WithdrawHsm hsm-b, by x", "1 Start|21 Sign", null)]
    [InlineData("9 WithdrawHsm hsm-b, by x", "1 Start|5 Sign", null)]
    [InlineData("1 Start", "1 Start|12 Sign", "no log shows that the HSM has left")]
    [InlineData("12 AdmitHsm hsm-b, by x", null, "hsm-b was admitted to the cluster, and its log is missing")]
    [InlineData("22 AdmitHsm hsm-b, by x|25 WithdrawHsm hsm-b, by x", null, null)]
    [InlineData("12 AdmitHsm! hsm-b, by x", null, null)]
    [InlineData("15 RestoreEnd backup by hsm-b of", "1 CreateCluster|12 Sign", "was restored only at")]
    [InlineData("25 RestoreEnd backup by hsm-b of", "1 CreateCluster|21 Sign", null)]
    [InlineData("25 RestoreEnd backup by hsm-c of", "1 CreateCluster|21 Sign", "logs from before that are missing")]
    [InlineData("25 RestoreEnd backup by hsm-b of", "1 Start|21 Sign", "logs from before that are missing")]
    [InlineData("25 RestoreEnd backup by hsm-b of", "1 CreateCluster|2 AdmitHsm hsm-c, by x|21 Sign", "hsm-c was admitted")]
    [InlineData("9 RestoreEnd backup by hsm-b of", "1 CreateCluster|5 Sign", null)]
    [InlineData("12 Stop|restart|15 Start|15 AuditRecovery the disk was rolled back: x", null, "between 2026-01-13 00:00:00 UTC and 2026-01-16")]
    [InlineData("5 Stop|restart|25 Start|25 AuditRecovery the disk was rolled back: x", null, "rolled back")]
    [InlineData("21 Stop|restart|25 Start|25 AuditRecovery the disk was rolled back: x", null, null)]
    [InlineData("5 Stop|restart|9 Start|9 AuditRecovery the disk was rolled back: x", null, null)]
    [InlineData("12 Sign|restart|15 AuditRecovery events 2 to 9 are lost: x", null, "are lost")]
    [InlineData("12 Sign|restart|15 AuditRecovery recovered up to 1, the following 0 bytes are unreadable", null, null)]
    [InlineData("25 AuditRefusals while the log was full: 0 operations refused, 10 not logged, since 2026-01-15T00:00:00Z", null, "10 not logged")]
    [InlineData("15 AuditRefusals while the log was full: 7 operations refused, 0 not logged, since 2026-01-15T00:00:00Z", null, null)]
    [InlineData("5 AuditAlarm continue without being logged", null, "was full at")]
    [InlineData("5 AuditAlarm continue without being logged|restart|12 Start", null, "was full at")]
    [InlineData("5 AuditAlarm continue without being logged|restart|9 Start", null, null)]
    [InlineData("5 AuditAlarm continue without being logged|15 AuditRefusals 0 operations refused, 0 not logged", null, null)]
    [InlineData("25 AuditAlarm continue without being logged", null, null)]
    public void Evidence_has_a_gap_unless_the_logs_cover_the_period_of_every_hsm(string present, string? former, string? gap)
    {
        var gaps = new List<string>();

        LogStatements.DescribeVerification(History(present, former), gaps);

        AssertGap(gap, gaps);
    }

    [Theory]
    [InlineData("1 Start", "kms-a", false, "5 12", null)]
    [InlineData("1 Start", "kms-a", true, "5 12", null)]
    [InlineData("1 Start", "kms-a", true, "12", "until 2026-01-13 00:00:00Z are missing: they were deleted")]
    [InlineData("1 Start", "kms-a", false, "", null)]
    [InlineData($"11 MakeKeyToken key, request {Request}", "kms-a", false, "5 12", null)]
    [InlineData($"11 MakeKeyToken key, request {Request}", "kms-a", false, "", "does not cover that time")]
    [InlineData($"11 MakeKeyToken key, request {Request}", "kms-a", false, "12", "does not cover that time")]
    [InlineData($"15 MakeKeyToken key, request {Request}", "kms-a", false, "5 12", "does not cover that time")]
    [InlineData($"11 MakeKeyToken key, request {Request}", "kms-b", false, "5 12", "kms-a has used the cluster")]
    [InlineData($"11 MakeKeyToken key, request {Request}", null, false, "", "kms-a has used the cluster")]
    public void Evidence_has_a_gap_unless_the_log_of_calls_covers_the_period(string present, string? server, bool isCut, string days, string? gap)
    {
        WriteCalls(isCut, days.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(day => (Number(day), "Encrypt")));
        var gaps = new List<string>();

        KmsStatements.DescribeCalls(server is null ? null : Trail(new KmsRecord(1, "cluster", server) { IsShared = true }), History(present), gaps);
        gaps.AddRange(new TrailSource(_calls.Path).FindGaps(Day(10), Day(20), Day(0)).Select(one => one.Text));

        AssertGap(gap, gaps);
    }

    [Theory]
    [InlineData("RotateKey")]
    [InlineData("DeleteKey")]
    [InlineData("DeleteExpiredKeyMaterial")]
    public void Changes_that_the_kms_makes_itself_are_listed(string name)
    {
        WriteCalls(isCut: false, [(12, name)]);

        var statements = KmsStatements.DescribeCalls(Trail(new KmsRecord(1, "cluster", "kms-a")), History("1 Start"), []);

        Assert.EndsWith($"The KMS itself performed {name}.", statements.Last().Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1 Start v; root of trust file|25 ChangeSetting root of trust of hsm-a: from file to passphrase", "passphrase", "10-20 file!")]
    [InlineData("1 Start|25 ChangeSetting root of trust of hsm-a: from file to passphrase", "passphrase", "10-20 file!")]
    [InlineData("1 Start|5 ChangeSetting root of trust of hsm-a: from file to shares, set 1 (2 of 3)", "shares", "10-20 shares")]
    [InlineData("1 Start|15 ChangeSetting root of trust of hsm-a: from file to passphrase", "passphrase", "10-15 file!, 15-20 passphrase")]
    [InlineData("1 Start|15 ChangeSetting! root of trust of hsm-a: from file to passphrase", "file", "10-20 file!")]
    [InlineData("1 Start|15 ChangeSetting root of trust of hsm-a: from file to passphrase", "file", "10-20 file!")]
    [InlineData("1 Start|15 ChangeSetting root of trust of hsm-a: from file to passphrase|16 Start v; root of trust file", null, "10-16 file!")]
    [InlineData(
        "1 Start v; root of trust tpm2, PCRs 0,7|12 ChangeSetting root of trust of hsm-a: from tpm2 to tpm2, PCRs none, set 1 (1 of 1)|13 Start v; root of trust tpm2, PCRs none|14 ChangeSetting root of trust of hsm-a: from tpm2 to tpm2, PCRs 0,7, set 1 (1 of 1)|15 Start v; root of trust tpm2, PCRs 0,7",
        "tpm2",
        "10-12 tpm2, 12-14 tpm2!, 14-20 tpm2"
    )]
    [InlineData("1 Start", "passphrase", "10-20 passphrase")]
    [InlineData("1 Start|12 Stop", null, "10-12 !")]
    public void Roots_of_trust_are_those_of_the_period(string log, string? now, string expected)
    {
        var statements = RootOfTrustStatements.DescribePeriod(History(log), now is null ? [] : new Dictionary<string, string> { ["hsm-a"] = now });

        Assert.Equal(
            expected,
            string.Join(
                ", ",
                statements.Select(one => $"{DayOf(one, "from")}-{DayOf(one, "to")} {one.Facts["root_of_trust"]}{(one.NeedsAttention ? "!" : "")}")
            )
        );

        static int DayOf(EvidenceStatement one, string fact) => (DateTimeOffset.Parse((string)one.Facts[fact]!, CultureInfo.InvariantCulture) - Day(0)).Days;
    }

    [Theory]
    [InlineData("12 BackupBegin /b|12 BackupEnd /b: 5 records at epoch 1", null)]
    [InlineData("12 BackupBegin /b|12 BackupEnd! /b: failed", "It failed with CKR_FUNCTION_FAILED")]
    [InlineData("12 BackupBegin /b|12 BackupEnd! /5 records at home", "It failed with")]
    [InlineData("12 BackupBegin /b|12 BackupEnd /b: failed", "does not show that this backup was made")]
    [InlineData("12 BackupBegin /b|restart|13 Start", "does not show that this backup was finished")]
    public void Backup_counts_only_if_it_was_made(string log, string? failure)
    {
        var statements = BackupStatements.DescribeAll(History(log)).ToArray();

        Assert.Equal(failure is null ? 1 : 0, (int)statements[0].Facts["backups"]!);
        Assert.Equal(failure is not null, Assert.Single(statements[2..]).NeedsAttention);
        Assert.Contains(failure ?? "5 records", statements[2].Text, StringComparison.Ordinal);
    }

    private static void AssertGap(string? expected, List<string> gaps)
    {
        Assert.Equal(expected is null ? 0 : 1, gaps.Count);
        Assert.All(gaps, gap => Assert.Contains(expected!, gap, StringComparison.Ordinal));
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static CopiedLog Write(WrittenLog log, string events, bool isCurrent)
    {
        var day = 0.0;
        foreach (var words in events.Split('|').Select(one => one.Split(' ', 3)))
        {
            if (words is ["restart"])
            {
                log.Restart();
                continue;
            }

            day = Number(words[0]);
            log.Add(day, Enum.Parse<AuditOperation>(words[1].TrimEnd('!')), detail: words.ElementAtOrDefault(2), result: words[1].EndsWith('!') ? 6u : 0);
        }

        log.Sign(day);
        return log.Verify(isCurrent);
    }

    private LogHistory History(string present, string? former = null) =>
        new(
            [Write(_present, present, isCurrent: true), .. former is null ? [] : new[] { Write(_former, former, isCurrent: false) }],
            new Period(Day(10), Day(20))
        );

    private CollectedTrail Trail(KmsRecord kms) =>
        CollectedTrail.Read(kms, [(new(_calls.Path), TrailVerifier.Run(_calls.Path, new([])))], new(Day(10), Day(20)));

    // A log whose earlier files were deleted continues from a value that is not zero.
    private void WriteCalls(bool isCut, IEnumerable<(double Day, string Name)> calls)
    {
        var chain = Enumerable.Repeat((byte)(isCut ? 1 : 0), 32).ToArray();
        var lines = new StringBuilder($"{{\"continues\":\"{Convert.ToHexStringLower(chain)}\"}}\n");
        foreach (var (day, name) in calls)
        {
            var text = $"{{\"eventTime\":\"{Period.FormatIso(Day(day))}\",\"eventName\":\"{name}\",\"readOnly\":false,\"eventType\":\"AwsServiceEvent\"";
            chain = SHA256.HashData([.. chain, .. Encoding.UTF8.GetBytes(text)]);
            lines.Append(text + $",\"chain\":\"{Convert.ToHexStringLower(chain)}\"}}\n");
        }

        File.WriteAllText(_calls["2026-01-31.0001.jsonl"], lines.ToString());
    }
}
