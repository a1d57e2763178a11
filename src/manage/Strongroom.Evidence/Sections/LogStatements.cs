using System.Text.Json.Nodes;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about how far the logs and their times can be trusted.</summary>
internal static class LogStatements
{
    // The HSM reports whole seconds.
    private const int ToleratedSeconds = 1;

    /// <summary>Returns each log's result and alarms. Adds uncovered periods to <paramref name="gaps"/>.</summary>
    public static IEnumerable<EvidenceStatement> DescribeVerification(LogHistory history, List<string> gaps)
    {
        var uncovered = new LogCoverage(history).FindGaps();
        history.Uncovered.AddRange(uncovered);
        gaps.AddRange(uncovered.Select(gap => gap.Text));
        return
        [
            .. history.Logs.Select(log => DescribeLog(log, history.FirstEntries.GetValueOrDefault(log.Hsm))),
            .. history.InPeriod(Topic.Logs).Select(EventStatement.Of),
        ];
    }

    public static IEnumerable<EvidenceStatement> DescribeClocks(PresentState state, LogHistory history, bool? isSynchronised)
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
            yield return EvidenceStatement.Warning(
                $"The clock of {after.Log.Hsm} went back from {Period.Format(before.Event.Time)} to {Period.Format(after.Event.Time)}.",
                EvidenceStatement.Logged,
                new JsonObject { ["hsm"] = after.Log.Hsm, ["seconds_back"] = (long)(before.Event.Time - after.Event.Time).TotalSeconds },
                before,
                after
            );
        }
    }

    private static EvidenceStatement DescribeLog(CopiedLog log, AuditEntry? first)
    {
        var report = log.Report;
        var end = report.CompleteUpTo;
        var signed =
            end is null || first is null
                ? "No entry is signed."
                : $"Entries {first.Event.Sequence} to {end.Sequence} were signed at {Period.Format(end.Time)}.";
        string[] remarks = [.. report.Findings.Select(finding => $"Fault: {finding}."), .. report.Notes.Select(note => $"Note: {note}.")];
        var verdict = $"The log of {log.Hsm} is {(report.IsIntact ? "intact" : "not intact")}. {signed}";
        return new EvidenceStatement(
            string.Join(' ', remarks.Prepend(verdict)),
            EvidenceStatement.Logged,
            new JsonObject
            {
                ["hsm"] = log.Hsm,
                ["restore_test"] = log.IsRestoreTest,
                ["intact"] = report.IsIntact,
                ["first_entry"] = first?.Event.Sequence,
                ["complete_up_to"] = end?.Sequence,
                ["signed_at"] = Period.FormatIso(end?.Time),
                ["hsm_key_sha256"] = log.KeySha256,
            },
            first is null ? [] : [first]
        )
        {
            NeedsAttention = !report.IsIntact || report.HasLostEvents,
        };
    }
}
