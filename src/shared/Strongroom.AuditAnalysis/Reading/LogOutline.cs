using System.Globalization;

namespace Strongroom.Audit.Reading;

/// <summary>Keeps the few entries of one HSM's log that show where it lacks events, and how it ends. Searches and the evidence share these rules.</summary>
public sealed class LogOutline
{
    // An erased HSM ends within seconds. If its log goes on for longer, the erasure has failed.
    private static readonly TimeSpan MaxLifeAfterErasure = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<ulong, AuditEntry> _notable = [];
    private AuditEntry? _previous;

    /// <summary>The entry with the highest number.</summary>
    public AuditEntry? Last { get; private set; }

    /// <summary>Only an erasure proves that no events follow. After a stop, the HSM may have run again.</summary>
    public bool EndsWithErasure =>
        _notable.Values.Any(entry =>
            entry.Event is { Operation: AuditOperation.EraseHsm, Result: 0 }
            && entry.Event.Detail.StartsWith(entry.Log.Hsm, StringComparison.Ordinal)
            && Last!.Log.Reboot == entry.Log.Reboot
            && Last.Event.Time - entry.Event.Time <= MaxLifeAfterErasure
        );

    /// <summary>Whether an HSM reports in this entry that its log lacks events. These texts are part of the log's format.</summary>
    public static bool ReportsLoss(AuditEntry entry) =>
        entry.Event switch
        {
            { Operation: AuditOperation.AuditRecovery, Detail: var detail } => detail.StartsWith("the disk was rolled back", StringComparison.Ordinal)
                || detail.Contains(" are lost", StringComparison.Ordinal)
                || detail.Contains("does not match", StringComparison.Ordinal),
            { Operation: AuditOperation.AuditRefusals, Detail: var detail } => !detail.Contains(", 0 not logged", StringComparison.Ordinal),
            _ => false,
        };

    /// <summary>Adds an entry. Segments may arrive in any order, but the entries of each must be in order.</summary>
    public void Add(AuditEntry entry)
    {
        // The first and last entry of each segment are kept, because they show when the HSM restarted.
        var isInOtherSegment = entry.Log.Segment != _previous?.Log.Segment;
        if (isInOtherSegment)
        {
            AddNotable(_previous);
        }

        var isNotable =
            entry.Event.Operation is AuditOperation.AuditAlarm or AuditOperation.AuditRefusals or AuditOperation.AuditRecovery or AuditOperation.EraseHsm;
        if (isInOtherSegment || isNotable)
        {
            AddNotable(entry);
        }

        _previous = entry;
        if (Last is null || entry.Event.Sequence > Last.Event.Sequence)
        {
            Last = entry;
        }
    }

    /// <summary>Returns the periods whose events the HSM has reported as lost or not logged.</summary>
    /// <param name="left">When the HSM left its cluster. Null if it has not.</param>
    public IEnumerable<LogGap> FindLosses(DateTimeOffset? left)
    {
        AddNotable(_previous);
        AuditEntry? previous = null;
        AuditEntry? openAlarm = null; // The alarm that logging has stopped. The next AuditRefusals entry closes it.
        DateTimeOffset? earlierRunEnded = null;
        foreach (var entry in _notable.Values)
        {
            var hasRestarted = entry.Log.Reboot != previous?.Log.Reboot;
            if (hasRestarted)
            {
                // The log was full and the HSM restarted, so it will never report how many events are missing.
                if (openAlarm is not null)
                {
                    yield return UnloggedPeriod(openAlarm, entry.Event.Time);
                }

                openAlarm = null;
                earlierRunEnded = previous?.Event.Time;
            }

            var isRefusalCount = entry.Event.Operation == AuditOperation.AuditRefusals;
            if (ReportsLoss(entry))
            {
                var since = isRefusalCount ? FullSince(entry) : earlierRunEnded;
                yield return GapOfReport(entry, since);
            }

            if (isRefusalCount)
            {
                openAlarm = null;
            }
            else if (entry.Event.Operation == AuditOperation.AuditAlarm && entry.Event.Detail.EndsWith("without being logged", StringComparison.Ordinal))
            {
                openAlarm = entry;
            }

            previous = entry;
        }

        if (openAlarm is not null)
        {
            yield return UnloggedPeriod(openAlarm, left ?? DateTimeOffset.MaxValue);
        }
    }

    private static LogGap GapOfReport(AuditEntry entry, DateTimeOffset? since)
    {
        var period = since is { } time ? $"between {FormatTime(time)} and {FormatTime(entry.Event.Time)}" : $"before {FormatTime(entry.Event.Time)}";
        return new(entry.Log.Hsm, GapCause.Lost, $"The log of {entry.Log.Hsm} lacks events {period}: {entry.Event.Detail}.")
        {
            Since = since ?? DateTimeOffset.MinValue,
            Until = entry.Event.Time,
        };
    }

    private static LogGap UnloggedPeriod(AuditEntry alarm, DateTimeOffset until) =>
        new(
            alarm.Log.Hsm,
            GapCause.Lost,
            $"The log of {alarm.Log.Hsm} was full at {FormatTime(alarm.Event.Time)}, and operations continued without being logged."
        )
        {
            Since = alarm.Event.Time,
            Until = until,
        };

    // The detail of AuditRefusals ends with "since TIME": the time at which the log became full.
    private static DateTimeOffset? FullSince(AuditEntry entry) =>
        DateTimeOffset.TryParse(entry.Event.Detail.Split("since ")[^1], CultureInfo.InvariantCulture, out var since) ? since : null;

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private void AddNotable(AuditEntry? entry)
    {
        if (entry is not null)
        {
            _notable[entry.Event.Sequence] = entry;
        }
    }
}
