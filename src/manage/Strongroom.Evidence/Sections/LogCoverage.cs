using System.Text.RegularExpressions;

namespace Strongroom.Evidence.Sections;

/// <summary>
/// Decides whether the HSMs' logs cover the period. Each HSM needs signed entries without a hole, from the beginning of its log to its
/// erasure or removal, as far as that time is in the period.
/// </summary>
internal sealed partial class LogCoverage(LogHistory history)
{
    private const string Remedy = "Add an export of the missing entries with --logs, or choose a later --since.";

    private readonly Period _period = history.Period;
    private readonly AuditEntry[] _events =
    [
        .. history.AllEntriesOf(Topic.Hsms).Concat(history.AllEntriesOf(Topic.Backups)).Where(entry => entry.Event.Result == 0),
    ];

    public LogGap[] FindGaps() =>
        [.. history.Logs.SelectMany(FindGapsInLog), .. history.Outlines.Keys.SelectMany(FindLostEvents), .. FindMissingLogs(), .. FindGapsBeforeRestores()];

    private IEnumerable<LogGap> FindLostEvents(string hsm)
    {
        var end = FindDeparture(hsm, FirstTimeOf(hsm))?.Event.Time;
        return history.Outlines[hsm].FindLosses(end).Where(gap => OverlapsPeriod(gap.Since, gap.Until));
    }

    private DateTimeOffset? FirstTimeOf(string hsm) => history.FirstEntries.GetValueOrDefault(hsm)?.Event.Time;

    private IEnumerable<LogGap> FindGapsInLog(CopiedLog log)
    {
        if (!log.Report.IsIntact)
        {
            yield return new(log.Hsm, GapCause.Damaged, $"The log of {log.Hsm} is not intact: {log.Report.Findings[0]}. Later entries are left out.")
            {
                Since = log.Report.CompleteUpTo?.Time ?? DateTimeOffset.MinValue,
            };
        }

        if (log.IsRestoreTest)
        {
            yield break;
        }

        var first = history.FirstEntries.GetValueOrDefault(log.Hsm)?.Event;
        if (first is { Sequence: > 1 } && (_period.Since is null || first.Time > _period.Since))
        {
            var cause = first.Time <= history.ExpiredBefore ? GapCause.Expired : GapCause.Deleted;
            yield return CreateGap(log.Hsm, cause, $"The entries of {log.Hsm} before {Period.Format(first.Time)} were deleted", since: null, first.Time);
        }

        foreach (var hole in log.Report.Holes.Where(range => OverlapsPeriod(range.Before?.Time, range.After.Time)))
        {
            var text = $"The entries {hole.First} to {hole.Last} of {log.Hsm} are missing";
            yield return CreateGap(log.Hsm, GapCause.Deleted, text, hole.Before?.Time, hole.After.Time);
        }

        var mayLackEnd = log.Report.IsIntact && !log.IsCurrent && !EndsWithErasure(log);
        if (mayLackEnd && FindGapAtEnd(log) is { } gap)
        {
            yield return gap;
        }
    }

    private bool EndsWithErasure(CopiedLog log) => log.Report.LastSequence == log.Report.CompleteUpTo?.Sequence && history.Outlines[log.Hsm].EndsWithErasure;

    // Returns the gap between the log's last signed entry and the HSM's departure, or null if none affects the period.
    // Even a log that ends with a stop can have this gap, because the copy may be older than the next start.
    private LogGap? FindGapAtEnd(CopiedLog log)
    {
        var signedAt = log.Report.CompleteUpTo?.Time;
        var departure = FindDeparture(log.Hsm, FirstTimeOf(log.Hsm));
        var leftAt = departure?.Event.Time;
        var isSignedToEnd = signedAt >= _period.Until || signedAt >= leftAt; // A comparison with null is false.
        var endsBeforePeriod = (leftAt ?? signedAt) < _period.Since;
        if (isSignedToEnd || endsBeforePeriod)
        {
            return null;
        }

        var endText = signedAt is { } time ? $"The signed log of {log.Hsm} ends at {Period.Format(time)}" : $"No entry in the log of {log.Hsm} is signed";
        var departureText = departure?.Event switch
        {
            null => "and no log shows that the HSM has left the cluster",
            { Operation: AuditOperation.RestoreEnd } restore => $"but the cluster was restored only at {Period.Format(restore.Time)}",
            var removal => $"but the HSM was removed only at {Period.Format(removal.Time)}",
        };
        return CreateGap(log.Hsm, GapCause.UnknownEnd, $"{endText}, {departureText}", signedAt, leftAt);
    }

    // Finds HSMs that were members, but have no log. Without a logged departure, only the time of admission counts:
    // such an HSM has left before the period, or during another gap.
    private IEnumerable<LogGap> FindMissingLogs()
    {
        var admissions = EventsOf(AuditOperation.AdmitHsm).ToLookup(HsmNamedIn);
        var members = admissions.Select(admission => admission.Key).Union(Removals().Select(HsmNamedIn));
        foreach (var hsm in members.Except(history.Logs.Select(log => log.Hsm)))
        {
            var admitted = admissions[hsm].FirstOrDefault()?.Event.Time;
            var end = FindDeparture(hsm, admitted);
            var lastKnownTime = end?.Event.Time ?? admitted!.Value;
            if (OverlapsPeriod(admitted, lastKnownTime))
            {
                var fate = end?.Event.Operation == AuditOperation.WithdrawHsm ? "removed from" : "admitted to";
                yield return CreateGap(hsm, GapCause.Lost, $"{hsm} was {fate} the cluster, and its log is missing", admitted, end?.Event.Time);
            }
        }
    }

    // A restore begins a new log, which does not list the earlier HSMs. So check that the earlier logs are complete:
    // the log of the HSM that made the backup must exist, and some log must show how each earlier HSM has joined.
    private IEnumerable<LogGap> FindGapsBeforeRestores()
    {
        var founders = EventsOf(AuditOperation.CreateCluster).Concat(EventsOf(AuditOperation.RestoreEnd)).Select(entry => entry.Log.Hsm);
        var withKnownOrigin = founders.Concat(EventsOf(AuditOperation.AdmitHsm).Select(HsmNamedIn)).ToHashSet();
        var since = _period.Since ?? DateTimeOffset.MinValue;
        foreach (var restore in EventsOf(AuditOperation.RestoreEnd).Where(entry => entry.Event.Time >= since))
        {
            var earlierHsms = history
                .Logs.Where(log => !log.IsRestoreTest && log.Hsm != restore.Log.Hsm)
                .Select(log => log.Hsm)
                .Where(hsm => FirstTimeOf(hsm) < restore.Event.Time)
                .ToList();
            var hasLogOfBackupMaker = earlierHsms.Contains(HsmNamedIn(restore));
            if (!hasLogOfBackupMaker || !earlierHsms.TrueForAll(withKnownOrigin.Contains))
            {
                var text = $"The cluster was restored at {Period.Format(restore.Event.Time)}, and logs from before that are missing";
                yield return CreateGap(hsm: "", GapCause.Lost, text, since: null, restore.Event.Time);
            }
        }
    }

    // Returns the entry that shows that an HSM has left: its removal, or else the next restore on another HSM.
    private AuditEntry? FindDeparture(string hsm, DateTimeOffset? began) =>
        Removals().FirstOrDefault(entry => HsmNamedIn(entry) == hsm)
        ?? EventsOf(AuditOperation.RestoreEnd).FirstOrDefault(entry => entry.Log.Hsm != hsm && (began is null || entry.Event.Time >= began));

    // WithdrawHsm also logs that an HSM "may leave". That HSM still serves, so the entry is not a removal.
    private IEnumerable<AuditEntry> Removals() =>
        EventsOf(AuditOperation.WithdrawHsm).Where(entry => !entry.Event.Detail.Contains(" may leave", StringComparison.Ordinal));

    private IEnumerable<AuditEntry> EventsOf(AuditOperation operation) => _events.Where(entry => entry.Event.Operation == operation);

    // Unreadable copies of logs may contain the missing entries. If there are any, the cause is Unreachable instead.
    private LogGap CreateGap(string hsm, GapCause cause, string text, DateTimeOffset? since, DateTimeOffset? until) =>
        new(hsm, history.UnreadCopies is null ? cause : GapCause.Unreachable, $"{text}. {history.UnreadCopies ?? Remedy}")
        {
            Since = since ?? DateTimeOffset.MinValue,
            Until = until ?? DateTimeOffset.MaxValue,
        };

    // A null start, of the range or of the period, means "since the beginning".
    private bool OverlapsPeriod(DateTimeOffset? from, DateTimeOffset to) =>
        (from is null || from < _period.Until) && (_period.Since is null || to >= _period.Since);

    private static string HsmNamedIn(AuditEntry entry) => HsmName().Match(entry.Event.Detail).Value;

    [GeneratedRegex("hsm-[a-z0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex HsmName();
}
