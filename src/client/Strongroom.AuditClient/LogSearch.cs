using System.Runtime.CompilerServices;
using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;

namespace Strongroom.AuditClient;

/// <summary>One search in the log of one HSM. It takes each event from the first copy that has it, and notes the events that no copy has.</summary>
/// <remarks>An <see cref="AuditOperation.AuditKept"/> event is returned with the operation and time of its original, unless that was returned.</remarks>
/// <param name="first">The number of the first event to return.</param>
internal sealed class LogSearch(HsmHistory history, AuditArchive archive, EntryFilter filter, ulong first)
{
    // The HSM's own segments come first. Archived ones are left out if they are newer than all that the HSM lists.
    private readonly LogSegments _segments = new(
        history.Segments.Concat(
            archive.Segments.Where(copy => copy.Hsm == history.Hsm && (history.Segments.Count == 0 || copy.Number <= history.Segments[^1].Number))
        )
    );
    private readonly LogOutline _outline = new();
    private readonly List<LogGap> _gaps = [];

    // The changes that were returned, by their original number and time. Numbers can repeat after a rollback.
    private readonly HashSet<(ulong Sequence, DateTimeOffset Time)> _changes = [];

    /// <summary>Can include gaps outside the filter's period.</summary>
    public IEnumerable<LogGap> Gaps => _gaps.Concat(_outline.FindLosses(history.Left));

    public async IAsyncEnumerable<AuditEntry> ReadOldestFirstAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var index in await PlanAsync(cancel))
        {
            await foreach (var entry in ReadSegmentAsync(index, cancel))
            {
                if (ShowOnce(entry) is { } shown)
                {
                    yield return shown;
                }
            }
        }
    }

    public async Task<IReadOnlyList<AuditEntry>> ReadNewestAsync(int count, Func<AuditEntry, bool> takes, CancellationToken cancel)
    {
        // Kept changes are older than the other events of their segment, so they only fill up the result.
        List<AuditEntry> kept = [];
        var newest = await NewestEntries.FindAsync(await PlanAsync(cancel), index => ReadSegmentAsync(index, cancel), TakesNow, count);
        var older = kept.Select(ShowOnce).OfType<AuditEntry>().Where(takes).OrderBy(entry => entry.Event.Time).TakeLast(count - newest.Count);
        return [.. older, .. newest];

        bool TakesNow(AuditEntry entry)
        {
            if (entry.Event.Operation == AuditOperation.AuditKept)
            {
                kept.Add(entry);
                return false;
            }

            return takes(ShowOnce(entry)!);
        }
    }

    /// <summary>Returns the indexes of the segments to read. Adds a gap if the log or its start is missing.</summary>
    public async Task<int[]> PlanAsync(CancellationToken cancel)
    {
        if (_segments.Count == 0)
        {
            AddGapAtEnd();
            return [];
        }

        var wanted = await _segments.SelectAsync(first, filter.From, filter.Until, history.Left, cancel);
        var oldestCopies = _segments[0];
        var lacksBeginning = oldestCopies[0].Number > 1; // Segments are numbered from 1.
        var wantsOldest = wanted is [0, ..];
        if (wantsOldest && lacksBeginning)
        {
            var start = await _segments.GetStartAsync(0, cancel);
            if (start is null || start.Value.Sequence > first)
            {
                AddAbsentGap(since: null, start?.Time, "the HSM no longer has them");
            }

            // Any later segment can have the kept changes of the missing period.
            if (filter.Until is not null && !(filter.From >= start?.Time))
            {
                return await _segments.SelectAsync(first, filter.From, until: null, history.Left, cancel);
            }
        }

        return wanted;
    }

    // A kept change keeps the number of its repetition, because readers continue a search by that number.
    private static AuditEntry Restore(AuditEntry entry) =>
        ChangeEvents.FindOriginal(entry.Event) is { } original
            ? entry with
            {
                Event = original with { Sequence = entry.Event.Sequence, Detail = $"{original.Detail} (kept from event {original.Sequence})".TrimStart() },
            }
            : entry;

    // Returns null for the repetition of a change that was already returned.
    private AuditEntry? ShowOnce(AuditEntry entry)
    {
        if (ChangeEvents.FindOriginal(entry.Event) is { } original)
        {
            return _changes.Add((original.Sequence, original.Time)) ? Restore(entry) : null;
        }

        if (ChangeEvents.IsChange(entry.Event))
        {
            _changes.Add((entry.Event.Sequence, entry.Event.Time));
        }

        return entry;
    }

    // Reads one segment from its copies until a copy is whole, and then notes any gap that follows it.
    private async IAsyncEnumerable<AuditEntry> ReadSegmentAsync(int index, [EnumeratorCancellation] CancellationToken cancel)
    {
        EventRecord? last = null;
        var isEarlyExport = false;
        var isWhole = false;
        var isNewest = index == _segments.Count - 1;
        _segments.Failure = null;
        foreach (var copy in _segments[index])
        {
            using var reader = await _segments.OpenAsync(copy, long.MaxValue, cancel);
            var scan = new SegmentScan();
            var notYetRead = scan.Read(reader).Where(entry => last is null || entry.Event.Sequence > last.Sequence);
            foreach (var entry in notYetRead)
            {
                last = entry.Event;
                _outline.Add(entry);
                if (entry.Event.Sequence >= first && filter.Matches(Restore(entry)))
                {
                    yield return entry;
                }
            }

            var isIntact = !scan.IsBroken && _segments.Failure is null;

            // An export from before the segment was closed contains only the segment's beginning.
            isEarlyExport = archive.Unreachable is not null && copy.Start is null && isIntact;
            var isOpenInHsm = history.Segments is [.., var open] && copy == open;
            isWhole = scan.IsClosed || (isOpenInHsm && isIntact);
            if (isWhole)
            {
                break;
            }
        }

        var isListedByHsm = history.Segments.Count > 0;
        if (!isNewest)
        {
            await AddGapAfterAsync(index, last, isWhole, isEarlyExport, cancel);
        }
        else if (!isWhole && (isListedByHsm || _segments.Failure is not null))
        {
            AddUnreadGap(index, last?.Time, history.Left, _segments.Failure);
        }
        else if (!isListedByHsm)
        {
            AddGapAtEnd();
        }
    }

    // Notes a gap if events are missing between this segment and the next one.
    private async Task AddGapAfterAsync(int index, EventRecord? last, bool isWhole, bool isEarlyExport, CancellationToken cancel)
    {
        var isNextAdjacent = _segments[index + 1][0].Number == _segments[index][0].Number + 1;
        if (isWhole && isNextAdjacent)
        {
            return;
        }

        // A crash leaves a segment unclosed. Nothing is missing if the next segment continues the event numbers.
        var failure = _segments.Failure;
        var gapStart = last is null ? await _segments.GetStartAsync(index, cancel) : (last.Sequence + 1, last.Time);
        var nextStart = await _segments.GetStartAsync(index + 1, cancel);
        if (gapStart?.Sequence >= nextStart?.Sequence)
        {
            return;
        }

        if (isWhole || isEarlyExport)
        {
            AddAbsentGap(gapStart?.Time, nextStart?.Time, "the HSM no longer has them");
            return;
        }

        AddUnreadGap(index, gapStart?.Time, nextStart?.Time, failure);
    }

    private void AddUnreadGap(int index, DateTimeOffset? since, DateTimeOffset? until, string? failure)
    {
        var cause = failure is null ? GapCause.Damaged : GapCause.Unreachable;
        AddGap(cause, since, until, failure ?? $"segment {_segments[index][0].Number} is damaged or incomplete");
    }

    // Notes that the newest events may be missing. Called if the HSM has not listed its log.
    private void AddGapAtEnd()
    {
        var lastEventTime = _outline.Last?.Event.Time;
        var reachesDeparture = lastEventTime >= history.Left; // False if either time is unknown.
        if (history.UnreachableReason is { } reason)
        {
            AddGap(GapCause.Unreachable, lastEventTime, until: null, $"the HSM does not answer: {reason}");
        }
        else if (_segments.Count == 0)
        {
            AddAbsentGap(since: null, history.Left, "the HSM has left the cluster, and no copy of its log can be read from here");
        }
        else if (!_outline.EndsWithErasure && !reachesDeparture)
        {
            AddGap(GapCause.UnknownEnd, lastEventTime, history.Left, "the HSM has left the cluster, and the copy of its log does not end with its erasure");
        }
    }

    private void AddGap(GapCause cause, DateTimeOffset? since, DateTimeOffset? until, string reason)
    {
        var withArchiveFailure = $"{reason.TrimEnd('.')}. {archive.Unreachable}".TrimEnd();
        _gaps.Add(LogGap.Of(history.Hsm, cause, $"The events of {history.Hsm}", since, until, withArchiveFailure));
    }

    private void AddAbsentGap(DateTimeOffset? since, DateTimeOffset? until, string reason)
    {
        if (until <= archive.ExpiredBefore)
        {
            AddGap(GapCause.Expired, since, until, "their retention has ended");
            return;
        }

        AddGap(archive.Unreachable is null ? GapCause.Deleted : GapCause.Unreachable, since, until, reason);
    }
}
