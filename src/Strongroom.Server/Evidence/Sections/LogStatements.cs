using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Server.Evidence.Gathering;

namespace Strongroom.Server.Evidence.Sections;

/// <summary>Statements about how far the logs and their times can be trusted.</summary>
internal static class LogStatements
{
    // The HSM reports whole seconds.
    private const int ToleratedSeconds = 1;

    /// <summary>
    /// Returns the result for each log, and the log's own alarms. Adds the parts of the period that no log covers to <paramref name="gaps"/>.
    /// </summary>
    public static IEnumerable<EvidenceStatement> Verification(LogHistory history, List<string> gaps)
    {
        gaps.AddRange(Gaps(history));
        return
        [
            .. history.Logs.Select(log => Of(log, history.FirstEntries.GetValueOrDefault(log.Hsm))),
            .. history.InPeriod(Topic.Logs).Select(EventStatement.Of),
        ];
    }

    public static IEnumerable<EvidenceStatement> Clocks(PresentState state, LogHistory history, bool? isSynchronised)
    {
        var kernel = isSynchronised switch
        {
            true => "reports that its clock is synchronised",
            false => "reports that its clock is not synchronised",
            null => "does not report whether its clock is synchronised",
        };
        yield return new EvidenceStatement(
            $"The kernel of {Environment.MachineName}, where this evidence was collected, {kernel}.",
            EvidenceStatement.Observed,
            new JsonObject { ["machine"] = Environment.MachineName, ["synchronised"] = isSynchronised }
        )
        {
            NeedsAttention = isSynchronised != true,
        };
        foreach (var (place, _, ahead) in state.Hsms.Where(hsm => hsm.Info is not null))
        {
            var relation = ahead == 0 ? "agrees to the second with" : $"is {Math.Abs(ahead)} s {(ahead > 0 ? "ahead of" : "behind")}";
            yield return new EvidenceStatement(
                $"The clock of {place.Hsm} {relation} the clock of {Environment.MachineName}.",
                EvidenceStatement.Observed,
                new JsonObject { ["hsm"] = place.Hsm, ["seconds_ahead"] = ahead }
            )
            {
                NeedsAttention = Math.Abs(ahead) > ToleratedSeconds,
            };
        }

        foreach (var (before, after) in history.ClockSteps)
        {
            yield return new EvidenceStatement(
                $"The clock of {after.Log.Hsm} went back from {Period.Text(before.Event.Time)} to {Period.Text(after.Event.Time)}.",
                EvidenceStatement.Logged,
                new JsonObject { ["hsm"] = after.Log.Hsm, ["seconds_back"] = (long)(before.Event.Time - after.Event.Time).TotalSeconds },
                before,
                after
            )
            {
                NeedsAttention = true,
            };
        }
    }

    private static IEnumerable<string> Gaps(LogHistory history)
    {
        const string Remedy = "Add an export of the missing log with --logs, or choose a later --since.";
        var since = history.Period.Since;
        foreach (var log in history.Logs)
        {
            if (!log.Report.IsIntact)
            {
                yield return $"The log of {log.Hsm} is not intact: {log.Report.Findings[0]}. Later entries are left out.";
            }
            else if (HasUnsignedEnd(log) && !(log.Report.CompleteUpTo?.Time >= history.Period.Until))
            {
                yield return $"The last entries in the log of {log.Hsm} are not signed, and are left out.";
            }

            if (!log.IsRestoreTest && history.FirstEntries.GetValueOrDefault(log.Hsm)?.Event is { Sequence: > 1 } first && !(first.Time <= since))
            {
                yield return $"The entries of {log.Hsm} before {Period.Text(first.Time)} were deleted. {Remedy}";
            }
        }

        var removed = history
            .Ever(Topic.Hsms)
            .Where(entry => entry.Event is { Operation: AuditOperation.WithdrawHsm, Result: 0 } && !(entry.Event.Time < since))
            .Select(entry => entry.Event.Detail.Split(' ', ',', ':')[0]);
        foreach (var hsm in removed.Except(history.Logs.Select(log => log.Hsm)))
        {
            yield return $"{hsm} was removed from the cluster, and its log is missing. {Remedy}";
        }

        // A restored cluster begins with a new HSM and an empty log.
        var restore = history.Ever(Topic.Backups).FirstOrDefault(entry => entry.Event.Operation == AuditOperation.RestoreEnd && !(entry.Event.Time < since));
        if (restore is not null && !history.Logs.Any(log => !log.IsRestoreTest && log.Hsm != restore.Log.Hsm && BeginsBefore(log, restore)))
        {
            yield return $"The cluster was restored at {Period.Text(restore.Event.Time)}, and the logs from before that are missing. {Remedy}";
        }

        bool BeginsBefore(CopiedLog log, AuditEntry entry) => history.FirstEntries.GetValueOrDefault(log.Hsm)?.Event.Time < entry.Event.Time;
    }

    // An HSM that is still a member signs its log when the command lists it. Only the log of a lost HSM can end without a signature.
    private static bool HasUnsignedEnd(CopiedLog log) =>
        !File.Exists(Path.Combine(log.Folder, LogFiles.End)) && log.Report.LastSequence > (log.Report.CompleteUpTo?.Sequence ?? 0);

    private static EvidenceStatement Of(CopiedLog log, AuditEntry? first)
    {
        var (report, end) = (log.Report, log.Report.CompleteUpTo);
        var signed =
            end is null || first is null ? "No entry is signed." : $"Entries {first.Event.Sequence} to {end.Sequence} were signed at {Period.Text(end.Time)}.";
        string[] remarks = [.. report.Findings.Select(finding => $"Fault: {finding}."), .. report.Notes.Select(note => $"Note: {note}.")];
        return new EvidenceStatement(
            string.Join(' ', remarks.Prepend($"The log of {log.Hsm} is {(report.IsIntact ? "intact" : "not intact")}. {signed}")),
            EvidenceStatement.Logged,
            new JsonObject
            {
                ["hsm"] = log.Hsm,
                ["restore_test"] = log.IsRestoreTest,
                ["intact"] = report.IsIntact,
                ["first_entry"] = first?.Event.Sequence,
                ["complete_up_to"] = end?.Sequence,
                ["signed_at"] = Period.Iso(end?.Time),
                ["hsm_key_sha256"] = log.KeySha256,
            },
            first is null ? [] : [first]
        )
        {
            NeedsAttention = !report.IsIntact || report.Notes.Any(note => note.Contains(" are lost", StringComparison.Ordinal)),
        };
    }
}
