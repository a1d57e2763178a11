using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>One HSM's followed log. Its events wait here until they can be printed in order with the others.</summary>
/// <param name="since">The time of the first event to print. Null: only events that are logged from now on.</param>
internal sealed class FollowedLog(HsmLog log, DateTimeOffset? since, string? trouble = null) : IDisposable
{
    private const int BatchSize = 1000;

    private readonly Queue<(AuditEntry Entry, int Round)> _waiting = new();
    private AuditFollower? _follower;
    private Task<IReadOnlyList<FollowedItem>>? _reading;
    private DateTimeOffset _readStartedAt;

    public string Hsm => log.Hsm;

    /// <summary>Why the HSM does not answer. Null if it answers.</summary>
    public string? OutageCause { get; private set; } = trouble;

    public bool IsAtEnd { get; private set; }

    /// <summary>All events before this time have been read.</summary>
    public DateTimeOffset ReadUpTo { get; private set; }

    /// <summary>The next event and the round in which it was read. Null if there is none.</summary>
    public (AuditEntry Entry, int Round)? Next => _waiting.TryPeek(out var next) ? next : null;

    public void RemoveNext() => _waiting.Dequeue();

    /// <summary>Completes when there is something to <see cref="Collect"/>. Never fails.</summary>
    public Task Reading => _reading is null ? Task.CompletedTask : Task.WhenAny(_reading);

    public void BeginReading(CancellationToken cancel)
    {
        if (_reading is null && _waiting.Count < BatchSize)
        {
            _readStartedAt = DateTimeOffset.UtcNow;
            _reading = ReadAsync(cancel);
        }
    }

    /// <summary>Adds the events that have been read to those that are waiting.</summary>
    /// <param name="round">The number of the current round. All logs are read once in each round.</param>
    /// <exception cref="HsmUnreachableException">This is the only log, and its HSM does not answer.</exception>
    public void Collect(int round, EntryFilter filter, bool isOnly)
    {
        if (_reading is null)
        {
            return;
        }

        if (!_reading.IsCompleted)
        {
            // A slow HSM counts as an outage only if it delays other logs.
            OutageCause ??= isOnly ? null : "it is silent";
            return;
        }

        try
        {
            var items = _reading.GetAwaiter().GetResult();
            OutageCause = null;
            IsAtEnd = items.Count < BatchSize;
            var events = items.Select(item => item.Entry).OfType<AuditEntry>().ToList();
            var newestEventTime = events.Count > 0 ? events[^1].Event.Time : ReadUpTo;
            ReadUpTo = IsAtEnd ? _readStartedAt : newestEventTime;
            var wanted = events.Where(entry => filter.Matches(entry) && (since is null || entry.Event.Time >= since));
            foreach (var entry in wanted)
            {
                _waiting.Enqueue((entry, round));
            }
        }
        catch (HsmUnreachableException e) when (!isOnly)
        {
            OutageCause = e.Message;
        }
        finally
        {
            _reading = null;
        }
    }

    public void Dispose() => _follower?.Dispose();

    private async Task<IReadOnlyList<FollowedItem>> ReadAsync(CancellationToken cancel)
    {
        _follower ??= await CreateFollowerAsync(cancel);
        return await _follower.NextAsync(BatchSize, cancel);
    }

    // Starts after the newest event. If since is set, starts with the first segment that can contain that time.
    private async Task<AuditFollower> CreateFollowerAsync(CancellationToken cancel)
    {
        var listed = await log.Source.ListAsync(cancel);
        if (since is null)
        {
            var newest = listed.Segments[^1];
            return new AuditFollower(log.Source, (uint)newest.Number, after: AuditHead.FromJson(listed.Head).Sequence);
        }

        var oldestNeeded = AuditSource.SelectSegmentsFrom(listed.Segments, first: 0, since).First();
        return new AuditFollower(log.Source, (uint)oldestNeeded.Number, after: 0);
    }
}
