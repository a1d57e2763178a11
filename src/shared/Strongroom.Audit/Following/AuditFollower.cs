namespace Strongroom.Audit.Following;

/// <summary>Follows a growing log from a given event on, even while segments are compressed or deleted.</summary>
/// <param name="segment">The first segment to read.</param>
/// <param name="after">Number of the last event that the caller already knows.</param>
public sealed class AuditFollower(IAuditFeed feed, uint segment, ulong after) : IDisposable
{
    private SegmentTail _tail = new();
    private SegmentEntries _entries = new();
    private SegmentReader? _compressed; // the rest of a segment that was compressed meanwhile
    private long _offset;
    private AuditFormatException? _damage; // of the segment that is being read
    private bool _isDamageReported;
    private ulong _lastHeadSequence = after;
    private bool _isNewSegment;

    public uint Segment { get; private set; } = segment;

    /// <summary>Number of the last returned event.</summary>
    public ulong Last { get; private set; } = after;

    /// <summary>Returns the next items in order. Empty if there are no more for now.</summary>
    /// <exception cref="AuditFormatException">The log is damaged at this place. Later calls continue with the next segment, when this one is finished.</exception>
    public async ValueTask<IReadOnlyList<FollowedItem>> NextAsync(int most, CancellationToken cancel)
    {
        // After damage was reported, skip the rest of its segment as soon as the next one exists.
        if (_isDamageReported && await IsSegmentFinishedAsync(cancel) && await TryNextSegmentAsync(cancel))
        {
            _damage = null;
            _isDamageReported = false;
        }

        var items = new List<FollowedItem>();
        _damage ??= await FillAsync(items, most, cancel);
        if (_damage is null || items.Count > 0)
        {
            return items;
        }

        _isDamageReported = true;
        throw new AuditFormatException(_damage.Message);
    }

    public void Dispose() => _compressed?.Dispose();

    // The feed returns null for a segment that was compressed or deleted. Such a segment is finished too.
    private async ValueTask<bool> IsSegmentFinishedAsync(CancellationToken cancel) =>
        await feed.ReadAsync(Segment, _offset, cancel) is null or { IsFinished: true };

    // Adds items until there are enough or no more for now. Returns the damage that ended the reading, or null.
    private async ValueTask<AuditFormatException?> FillAsync(List<FollowedItem> items, int most, CancellationToken cancel)
    {
        try
        {
            while (items.Count < most)
            {
                if (ReadBufferedRecord() is { } record)
                {
                    Collect(record, items);
                }
                else if (!await FetchOrDeferFailureAsync(hasItems: items.Count > 0, cancel))
                {
                    break;
                }
            }

            return null;
        }
        catch (AuditFormatException damage)
        {
            return damage;
        }
    }

    private AuditRecord? ReadBufferedRecord()
    {
        if (_compressed is not null)
        {
            return _compressed.Next() == SegmentStep.Record ? RecordReader.Read(_compressed.Record) : null;
        }

        var record = _tail.Next();
        return record.IsEmpty ? null : RecordReader.Read(record);
    }

    private void Collect(AuditRecord record, List<FollowedItem> items)
    {
        // After a power failure, a new segment can use the numbers of lost events again.
        if (_isNewSegment && record is OpeningRecord opening)
        {
            _isNewSegment = false;
            Last = Math.Min(Last, opening.FirstSequence - 1);
            _lastHeadSequence = Math.Min(_lastHeadSequence, Last);
        }

        if (_entries.AddRecord(record) is { } entry && entry.Event.Sequence > Last)
        {
            Last = entry.Event.Sequence;
            items.Add(new FollowedItem(entry, Head: null));
        }
        else if (record is HeadRecord head && head.Sequence > _lastHeadSequence && _entries.Opening is { } log)
        {
            _lastHeadSequence = head.Sequence;
            items.Add(new FollowedItem(Entry: null, new AuditHead(log.Cluster, log.Hsm, log.Reboot, head.Sequence, head.Chain, head.Time, head.Signature)));
        }
    }

    // If the caller already has items to return, a read failure only gives false. The next call tries again.
    private async ValueTask<bool> FetchOrDeferFailureAsync(bool hasItems, CancellationToken cancel)
    {
        try
        {
            return await FetchMoreAsync(cancel);
        }
        catch (Exception e) when (hasItems && e is not AuditFormatException)
        {
            return false;
        }
    }

    // Returns false if there is nothing more for now.
    private async ValueTask<bool> FetchMoreAsync(CancellationToken cancel)
    {
        // A compressed segment is complete, so only the next segment can have more.
        if (_compressed is not null)
        {
            return await TryNextSegmentAsync(cancel);
        }

        if (await feed.ReadAsync(Segment, _offset, cancel) is not { } part)
        {
            // The segment was compressed or deleted. Read it from its start: Collect skips the known events.
            _entries = new SegmentEntries();
            _compressed = await feed.OpenAsync(Segment, cancel);
            return _compressed is not null || await TryNextSegmentAsync(cancel);
        }

        if (part.Data.Length > 0)
        {
            _tail.Add(part.Data.Span);
            _offset += part.Data.Length;
            return true;
        }

        return part.IsFinished && await TryNextSegmentAsync(cancel);
    }

    private async ValueTask<bool> TryNextSegmentAsync(CancellationToken cancel)
    {
        if (await feed.NextAsync(Segment, cancel) is not { } next)
        {
            return false;
        }

        _compressed?.Dispose();
        _isNewSegment = true;
        Segment = next;
        _compressed = null;
        _tail = new SegmentTail();
        _entries = new SegmentEntries();
        _offset = 0;
        return true;
    }
}
