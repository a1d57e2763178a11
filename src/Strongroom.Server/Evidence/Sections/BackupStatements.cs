using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Server.Evidence.Gathering;

namespace Strongroom.Server.Evidence.Sections;

/// <summary>Statements about backups, restores and tests of restores.</summary>
internal static class BackupStatements
{
    public static IEnumerable<EvidenceStatement> All(LogHistory history)
    {
        AuditEntry[] made = [.. history.InPeriod(Topic.Backups).Where(IsVerifiedBackup)];
        AuditEntry[] restores =
        [
            .. history.InPeriod(Topic.Backups).Where(entry => entry.Event.Operation == AuditOperation.RestoreEnd),
            .. history.RestoreTests,
        ];
        return
        [
            Count("backups", "Backups that the HSMs wrote and then verified by reading them", made),
            Count("restores", "Restores of a backup that an admin accepted, including tests", restores),
            .. history
                .InPeriod(Topic.Backups)
                .Select(entry =>
                    entry.Event.Operation == AuditOperation.BackupEnd && !IsVerifiedBackup(entry)
                        ? EventStatement.Of(entry) with
                        {
                            NeedsAttention = true,
                        }
                        : EventStatement.Of(entry)
                ),
            .. history.RestoreTests.Select(EventStatement.Of).Select(test => test with { Text = $"{test.Text} This was a test on a separate HSM." }),
        ];
    }

    // Earlier releases logged a failed backup with CKR_OK. So the detail decides: "PATH: failed" or "PATH: N records at POSITION".
    private static bool IsVerifiedBackup(AuditEntry entry) =>
        entry.Event is { Operation: AuditOperation.BackupEnd, Detail: var detail }
        && detail.Contains(" records at ", StringComparison.Ordinal)
        && !detail.EndsWith(": failed", StringComparison.Ordinal);

    private static EvidenceStatement Count(string name, string text, AuditEntry[] entries) =>
        new($"{text}: {entries.Length}.", EvidenceStatement.Logged, new JsonObject { [name] = entries.Length }, entries)
        {
            NeedsAttention = entries.Length == 0,
        };
}
