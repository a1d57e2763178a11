using System.Globalization;
using System.Text.RegularExpressions;

namespace Strongroom.Evidence.Sections;

/// <summary>
/// Decides whether the HSMs' logs cover the period. Each HSM needs signed entries without a hole, from the beginning of its log to its
/// erasure or removal, as far as that time is in the period.
/// </summary>
internal sealed partial class LogCoverage(LogHistory history)
{
    private const string Remedy = "Add an export of the missing entries with --logs, or choose a later --since.";
    private const string RolledBack = "the disk was rolled back";

    // An erased HSM ends within seconds. If its log goes on for longer, the erasure has failed.
    private static readonly TimeSpan MaxLifeAfterErasure = TimeSpan.FromMinutes(1);

    private readonly Period _period = history.Period;
    private readonly AuditEntry[] _events = [.. history.Ever(Topic.Hsms).Concat(history.Ever(Topic.Backups)).Where(entry => entry.Event.Result == 0)];

    /// <summary>Whether an HSM reports in this entry that its log lacks events.</summary>
    public static bool ReportsLoss(AuditEntry entry) =>
        entry.Event switch
        {
            { Operation: AuditOperation.AuditRecovery, Detail: var detail } => detail.StartsWith(RolledBack, StringComparison.Ordinal)
                || detail.Contains(" are lost", StringComparison.Ordinal)
                || detail.Contains("does not match", StringComparison.Ordinal),
            { Operation: AuditOperation.AuditRefusals, Detail: var detail } => !detail.Contains(", 0 not logged", StringComparison.Ordinal),
            _ => false,
        };

    /// <summary>Returns a sentence for each part of the period that the logs do not cover.</summary>
    public IEnumerable<string> Gaps() => [.. history.Logs.SelectMany(GapsOf), .. Holes(), .. MissingLogs(), .. UnknownPast()];

    private IEnumerable<string> GapsOf(CopiedLog log)
    {
        if (!log.Report.IsIntact)
        {
            yield return $"The log of {log.Hsm} is not intact: {log.Report.Findings[0]}. Later entries are left out.";
        }

        if (log.IsRestoreTest)
        {
            yield break;
        }

        if (history.FirstEntries.GetValueOrDefault(log.Hsm)?.Event is { Sequence: > 1 } first && !(first.Time <= _period.Since))
        {
            yield return $"The entries of {log.Hsm} before {Period.Text(first.Time)} were deleted. {Remedy}";
        }

        if (log.Report.IsIntact && !log.IsCurrent && !EndsWithErasure(log) && MissingEnd(log) is { } gap)
        {
            yield return gap;
        }
    }

    private bool EndsWithErasure(CopiedLog log) =>
        log.Report.LastSequence == log.Report.CompleteUpTo?.Sequence
        && Of(AuditOperation.EraseHsm)
            .Any(entry =>
                entry.Log.Hsm == log.Hsm
                && entry.Event.Detail.StartsWith(log.Hsm, StringComparison.Ordinal)
                && history.LastEntries[log.Hsm] is var last
                && last.Log.Reboot == entry.Log.Reboot
                && last.Event.Time - entry.Event.Time <= MaxLifeAfterErasure
            );

    // Even a log that ends with a stop proves nothing about the time after it: the copy may be older than the next start.
    private string? MissingEnd(CopiedLog log)
    {
        var signed = log.Report.CompleteUpTo?.Time;
        var end = EndOf(log.Hsm, history.FirstEntries.GetValueOrDefault(log.Hsm)?.Event.Time);
        if (signed >= _period.Until || signed >= end?.Event.Time || (end?.Event.Time ?? signed) < _period.Since)
        {
            return null;
        }

        var ends = signed is { } time ? $"The signed log of {log.Hsm} ends at {Period.Text(time)}" : $"No entry in the log of {log.Hsm} is signed";
        var later = end?.Event switch
        {
            null => "and no log shows that the HSM has left the cluster",
            { Operation: AuditOperation.RestoreEnd } restore => $"but the cluster was restored only at {Period.Text(restore.Time)}",
            var removal => $"but the HSM was removed only at {Period.Text(removal.Time)}",
        };
        return $"{ends}, {later}. {Remedy}";
    }

    private IEnumerable<string> Holes()
    {
        foreach (var (entry, earlierRunEnded) in history.LogReports.Where(report => ReportsLoss(report.Entry)))
        {
            var from = entry.Event.Operation == AuditOperation.AuditRefusals ? FullSince(entry) : earlierRunEnded;
            if (Overlaps(from, entry.Event.Time))
            {
                var after = from is { } time ? $"between {Period.Text(time)} and" : "before";
                yield return $"The log of {entry.Log.Hsm} lacks events {after} {Period.Text(entry.Event.Time)}: {entry.Event.Detail}.";
            }
        }

        foreach (var (alarm, until) in history.UncountedLosses)
        {
            if (Overlaps(alarm.Event.Time, until ?? EndOf(alarm.Log.Hsm, alarm.Event.Time)?.Event.Time ?? DateTimeOffset.MaxValue))
            {
                yield return $"The log of {alarm.Log.Hsm} was full at {Period.Text(alarm.Event.Time)}, and operations continued without being logged.";
            }
        }
    }

    // If no log shows the end of an HSM, the end is before the period, or in a part of a log that is a gap itself.
    private IEnumerable<string> MissingLogs()
    {
        var admissions = Of(AuditOperation.AdmitHsm).ToLookup(Named);
        foreach (var hsm in admissions.Select(admission => admission.Key).Union(Removals().Select(Named)).Except(history.Logs.Select(log => log.Hsm)))
        {
            var admitted = admissions[hsm].FirstOrDefault()?.Event.Time;
            var end = EndOf(hsm, admitted);
            if (Overlaps(admitted, end?.Event.Time ?? admitted!.Value))
            {
                var fate = end?.Event.Operation == AuditOperation.WithdrawHsm ? "removed from" : "admitted to";
                yield return $"{hsm} was {fate} the cluster, and its log is missing. {Remedy}";
            }
        }
    }

    // A restored cluster begins with a new HSM and an empty log, and logs no removal of the earlier HSMs. So the earlier logs must name them
    // all: the HSM that made the backup, and the HSM that admitted each of the others.
    private IEnumerable<string> UnknownPast()
    {
        var founders = Of(AuditOperation.CreateCluster).Concat(Of(AuditOperation.RestoreEnd)).Select(entry => entry.Log.Hsm);
        var explained = founders.Concat(Of(AuditOperation.AdmitHsm).Select(Named)).ToHashSet();
        foreach (var restore in Of(AuditOperation.RestoreEnd).Where(entry => !(entry.Event.Time < _period.Since)))
        {
            var earlier = history
                .Logs.Where(log => !log.IsRestoreTest && log.Hsm != restore.Log.Hsm)
                .Select(log => log.Hsm)
                .Where(hsm => history.FirstEntries.GetValueOrDefault(hsm)?.Event.Time < restore.Event.Time)
                .ToList();
            if (!earlier.Contains(Named(restore)) || !earlier.TrueForAll(explained.Contains))
            {
                yield return $"The cluster was restored at {Period.Text(restore.Event.Time)}, and logs from before that are missing. {Remedy}";
            }
        }
    }

    // Returns the entry with which an HSM has left the cluster: its removal, or the first restore on another HSM.
    private AuditEntry? EndOf(string hsm, DateTimeOffset? began) =>
        Removals().FirstOrDefault(entry => Named(entry) == hsm)
        ?? Of(AuditOperation.RestoreEnd).FirstOrDefault(entry => entry.Log.Hsm != hsm && !(entry.Event.Time < began));

    // An HSM that "may leave" still serves.
    private IEnumerable<AuditEntry> Removals() =>
        Of(AuditOperation.WithdrawHsm).Where(entry => !entry.Event.Detail.Contains(" may leave", StringComparison.Ordinal));

    private IEnumerable<AuditEntry> Of(AuditOperation operation) => _events.Where(entry => entry.Event.Operation == operation);

    private bool Overlaps(DateTimeOffset? from, DateTimeOffset to) => !(from >= _period.Until) && !(to < _period.Since);

    private static string Named(AuditEntry entry) => HsmName().Match(entry.Event.Detail).Value;

    private static DateTimeOffset? FullSince(AuditEntry entry) =>
        DateTimeOffset.TryParse(entry.Event.Detail.Split("since ")[^1], CultureInfo.InvariantCulture, out var since) ? since : null;

    [GeneratedRegex("hsm-[a-z0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex HsmName();
}
