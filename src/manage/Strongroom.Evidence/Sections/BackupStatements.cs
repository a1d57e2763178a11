using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about backups, restores and tests of restores.</summary>
internal static class BackupStatements
{
    public static IEnumerable<EvidenceStatement> DescribeAll(LogHistory history)
    {
        var inPeriod = history.InPeriod(Topic.Backups).ToArray();
        var backups = Array.FindAll(inPeriod, IsVerifiedBackup);
        var realRestores = inPeriod.Where(entry => entry.Event.Operation == AuditOperation.RestoreEnd);
        AuditEntry[] restores = [.. realRestores, .. history.RestoreTests];

        var finishedBeginnings = FindFinishedBeginnings(history); // For a finished backup, its end entry is enough.
        return
        [
            DescribeCount("backups", "Backups that the HSMs wrote and then verified by reading them", backups),
            DescribeCount("restores", "Restores of a backup that an admin accepted, including tests", restores),
            .. inPeriod.Where(entry => !finishedBeginnings.Contains(entry)).Select(Describe),
            .. history.RestoreTests.SelectMany(restore => DescribeRestoreTest(restore, history)),
        ];
    }

    public static IEnumerable<EvidenceStatement> DescribeFailedTests(Layout layout, string cluster, Period period) =>
        from test in FailedBackupTest.ReadAll(layout, cluster)
        where period.Contains(test.Began)
        select EvidenceStatement.Warning(
            $"{Period.Format(test.Began)}: A backup test has not passed. {test.Cause}",
            EvidenceStatement.Observed,
            new JsonObject { ["failed_test"] = Period.FormatIso(test.Began), ["cause"] = test.Cause }
        );

    // Returns the BackupBegin entries of finished backups. An HSM makes one at a time, so BackupEnd follows directly.
    private static HashSet<AuditEntry> FindFinishedBeginnings(LogHistory history) =>
        history
            .AllEntriesOf(Topic.Backups)
            .GroupBy(entry => entry.Log.Hsm, (_, entries) => entries.OrderBy(entry => entry.Event.Sequence).ToArray())
            .SelectMany(entries => entries.Zip(entries.Skip(1)))
            .Where(pair => pair is { First.Event.Operation: AuditOperation.BackupBegin, Second.Event.Operation: AuditOperation.BackupEnd })
            .Select(pair => pair.First)
            .ToHashSet();

    private static IEnumerable<EvidenceStatement> DescribeRestoreTest(AuditEntry restore, LogHistory history)
    {
        var test = EventStatement.Of(restore);
        yield return test with
        {
            Text = $"{test.Text} This was a test on a separate HSM.",
        };
        foreach (var ((hsm, isKms), use) in history.TestedKeys.Where(tested => tested.Key.Hsm == restore.Log.Hsm))
        {
            yield return new(
                $"{Period.Format(use.Event.Time)}: The test on {hsm} used a key of the {(isKms ? "KMS" : "cluster")}.",
                EvidenceStatement.Logged,
                new JsonObject { ["tested"] = isKms ? "kms" : "cluster" },
                use
            );
        }
    }

    private static EvidenceStatement Describe(AuditEntry entry)
    {
        var statement = EventStatement.Of(entry);
        var remark = entry.Event switch
        {
            { Operation: AuditOperation.BackupBegin } => " The log does not show that this backup was finished.",
            { Operation: AuditOperation.BackupEnd, Result: 0 } when !IsVerifiedBackup(entry) => " The entry does not show that this backup was made.",
            _ => null,
        };
        return remark is null ? statement : statement with { Text = statement.Text + remark, NeedsAttention = true };
    }

    // Earlier releases log CKR_OK even for a failed backup, so check the detail too.
    // It is "PATH: N records at POSITION" or "PATH: failed".
    private static bool IsVerifiedBackup(AuditEntry entry) =>
        entry.Event is { Operation: AuditOperation.BackupEnd, Result: 0, Detail: var detail }
        && detail.Contains(" records at ", StringComparison.Ordinal)
        && !detail.EndsWith(": failed", StringComparison.Ordinal);

    private static EvidenceStatement DescribeCount(string name, string text, AuditEntry[] entries) =>
        new($"{text}: {entries.Length}.", EvidenceStatement.Logged, new JsonObject { [name] = entries.Length }, entries)
        {
            NeedsAttention = entries.Length == 0,
        };
}
