using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;

namespace Strongroom.AuditClient;

/// <summary>The segments of one HSM's log, each with all its copies. It reads at most one segment at a time, through a temporary file.</summary>
internal sealed class LogSegments(IEnumerable<SegmentCopy> copies)
{
    // Enough for the opening record, also in a compressed segment.
    private const int StartBytes = 1 << 16;

    // An HSM's clock may have gone back.
    private static readonly TimeSpan ClockMargin = TimeSpan.FromDays(1);

    private readonly SegmentCopy[][] _segments = [.. copies.OrderBy(copy => copy.Number).GroupBy(copy => copy.Number, (_, same) => same.ToArray())];
    private readonly Dictionary<int, (ulong Sequence, DateTimeOffset Time)?> _starts = [];

    public int Count => _segments.Length;

    /// <summary>Why the last copy that failed could not be fetched.</summary>
    public string? Failure { get; set; }

    public SegmentCopy[] this[int index] => _segments[index];

    /// <summary>Returns the indexes of the segments that can have wanted events, or can report their loss.</summary>
    public async Task<int[]> SelectAsync(ulong firstSequence, DateTimeOffset? since, DateTimeOffset? until, DateTimeOffset? hsmLeftAt, CancellationToken cancel)
    {
        // The HSM lists the start times of the segments that it still has. Older ("unlisted") segments must be
        // downloaded to get that time. So skip them if they ended before the period.
        var unlistedCount = _segments.TakeWhile(segment => segment[0].Start is null).Count();
        var endOfUnlisted = ListedStart(unlistedCount)?.Time ?? hsmLeftAt;
        var firstIndex = firstSequence == 0 ? 0 : await FindSegmentWithAsync(firstSequence, cancel);
        if (since - endOfUnlisted > ClockMargin)
        {
            firstIndex = Math.Max(firstIndex, Math.Min(unlistedCount, Count - 1));
        }

        // A clock can be set back, so a binary search by time would miss segments.
        var endsAmongUnlisted = endOfUnlisted - until > ClockMargin;
        var needsStarts = since is not null || endsAmongUnlisted;
        var startTimes = new DateTimeOffset?[Count];
        for (var index = firstIndex; index < Count; index++)
        {
            startTimes[index] = (needsStarts ? await GetStartAsync(index, cancel) : ListedStart(index))?.Time;
        }

        return [.. Enumerable.Range(firstIndex, Count - firstIndex).Where(IsWanted)];

        bool IsWanted(int index)
        {
            var previousStart = startTimes.ElementAtOrDefault(index - 1);
            var start = startTimes[index];
            var nextStart = startTimes.ElementAtOrDefault(index + 1);
            var startAfterNext = startTimes.ElementAtOrDefault(index + 2);

            // Each test needs two start times to agree, because one of them may come from a wrong clock.
            var isEarly = nextStart < since && startAfterNext < since;
            var isLate = previousStart - until > ClockMargin && start - until > ClockMargin && nextStart is not null;
            var hasClockGoneBack = nextStart < start;
            return hasClockGoneBack || !(isEarly || isLate);
        }
    }

    /// <summary>Returns the number of a segment's first event, and when it was opened. Null if no copy can be read.</summary>
    public async Task<(ulong Sequence, DateTimeOffset Time)?> GetStartAsync(int index, CancellationToken cancel)
    {
        if (!_starts.TryGetValue(index, out var start))
        {
            start = ListedStart(index) ?? await ReadStartAsync(index, cancel);
            _starts[index] = start;
        }

        return start;
    }

    /// <summary>Downloads a copy. After an error, <see cref="Failure"/> is set and the copy is incomplete.</summary>
    public async Task<SegmentReader> OpenAsync(SegmentCopy copy, long neededBytes, CancellationToken cancel)
    {
        var file = AuditSource.CreateNamelessFile();
        try
        {
            await copy.CopyAsync(file, neededBytes, cancel);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Failure = failed.Message;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }

        file.Position = 0;
        return SegmentReader.Of(file);
    }

    private (ulong Sequence, DateTimeOffset Time)? ListedStart(int index) => _segments.ElementAtOrDefault(index)?[0].Start;

    private async Task<(ulong Sequence, DateTimeOffset Time)?> ReadStartAsync(int index, CancellationToken cancel)
    {
        foreach (var copy in _segments[index])
        {
            using var reader = await OpenAsync(copy, StartBytes, cancel);
            if (SegmentScan.ReadOpening(reader) is { } opening)
            {
                return (opening.FirstSequence, opening.Time);
            }
        }

        return null;
    }

    // Bisects for the last segment that is known to start at or before an event. Returns 0 if there is none.
    private async Task<int> FindSegmentWithAsync(ulong sequence, CancellationToken cancel)
    {
        var low = 0;
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var start = await GetStartAsync(middle, cancel);
            if (start?.Sequence <= sequence)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return Math.Max(0, low - 1);
    }
}
