using Grpc.Core;
using Strongroom.Files;

namespace Strongroom.Store.Etcd;

/// <summary>Reads a cluster's commits from a stream of etcd. If the stream breaks, it continues with a new stream from another member.</summary>
internal sealed class CommitStream(EtcdStore store, string prefix, ReceivedCommits received) : IDisposable
{
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1));

    private readonly SemaphoreSlim _endPause = new(0);

    // Ends the current stream. The loop replaces it for each stream, and any thread may cancel it.
    private volatile CancellationTokenSource _restart = new();

    // Only the loop uses this field.
    private RetryPause _pause = FirstPause;

    /// <summary>Ends the pause after a failure. Call this when etcd has just answered another request.</summary>
    public void EndRetryPause()
    {
        if (_endPause.CurrentCount == 0)
        {
            _endPause.Release();
        }
    }

    /// <summary>Leaves the current stream, because it is late, and continues with a stream from another member.</summary>
    public void Restart() => _restart.Cancel();

    /// <summary>Reads until etcd has compacted the next commits, or until the store must not be used any more.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (!await FollowUntilCompactedAsync(stop)) // false: the stream broke
            {
                await _endPause.WaitAsync(_pause.Length, stop);
                _pause = _pause.Next;
            }
            received.MarkCompacted();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
        catch (StoreException fault)
        {
            received.Fail(fault);
        }
        catch (Exception fault)
        {
            // An unexpected error must reach the caller that waits for commits, and not only end this task.
            received.Fail(new StoreException($"{store.Location}: following etcd's changes failed: {fault.Message}", fault));
        }
    }

    public void Dispose() => _endPause.Dispose();

    // Follows one stream. Returns true if etcd has compacted the next commits, and false if the stream broke.
    private async Task<bool> FollowUntilCompactedAsync(CancellationToken stop)
    {
        MemberConnection? member = null;
        var restart = new CancellationTokenSource();
        _restart = restart;
        using var streamEnd = CancellationTokenSource.CreateLinkedTokenSource(stop, restart.Token);
        try
        {
            var start = await FindStartAsync(streamEnd.Token);
            (member, var stream) = store.Etcd.OpenWatchStream(streamEnd.Token);
            using (stream)
            {
                var range = new WatchCreateRequest
                {
                    Key = store.Keys.CommitMarker,
                    RangeEnd = store.Keys.RecordsEnd,
                    StartRevision = start.Value,
                    Fragment = true,
                };
                await stream.RequestStream.SendAsync(new() { CreateRequest = range }, streamEnd.Token);
                if (await ReadUntilCompactedAsync(member, stream.ResponseStream, streamEnd.Token))
                {
                    return true;
                }
            }
        }
        catch (Exception broken) when (broken is StoreException { Fatal: false } or RpcException) { }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested) { }

        // The stream has ended or was restarted. The caller opens a new one.
        if (member is not null)
        {
            store.Etcd.SwitchAwayFrom(member);
        }
        return false;
    }

    // Returns the revision at which a new stream starts.
    private async Task<Revision> FindStartAsync(CancellationToken cancel)
    {
        var newest = await store.ReadNewestCommitAsync(cancel);
        var last = received.ReceivedUpTo;
        if (newest.Commit > last)
        {
            // Start at the last received commit, so that etcd reports a compaction that has reached it.
            // A stream that starts one revision later could silently miss deletions (etcd-io/etcd#19179).
            return new(Math.Max(last.Value, 1)); // For etcd, 0 would mean "from now on".
        }
        // This store has missed nothing. Skip the revisions of etcd's other users, which may have been compacted.
        received.MarkReceivedUpTo(newest.ReadAt);
        return new(newest.ReadAt.Value + 1);
    }

    // Returns true if etcd has compacted the next commits, and false if another stream must take over.
    private async Task<bool> ReadUntilCompactedAsync(MemberConnection member, IAsyncStreamReader<WatchResponse> stream, CancellationToken cancel)
    {
        // etcd divides a long answer into fragments. A fragment can end in the middle of a commit.
        var commit = new List<Event>();
        while (await stream.MoveNext(cancel))
        {
            _pause = FirstPause;
            var answer = stream.Current;
            if (answer.CompactRevision > 0)
            {
                return true;
            }
            if (answer.Canceled)
            {
                return false;
            }
            foreach (var change in answer.Events)
            {
                if (commit.Count > 0 && commit[0].Kv.ModRevision != change.Kv.ModRevision)
                {
                    DeliverCommit(commit);
                }
                commit.Add(change);
            }
            if (!answer.Fragment && commit.Count > 0)
            {
                DeliverCommit(commit);
            }
            // Reads wait for this stream. If they now go to another member, the stream must move too, or it could lag.
            if (!answer.Fragment && answer.Events.Count > 0 && !store.Etcd.IsCurrent(member))
            {
                return false;
            }
            await received.WaitForRoomAsync(cancel);
        }
        return false;
    }

    private void DeliverCommit(List<Event> events)
    {
        var revision = new Revision(events[0].Kv.ModRevision);
        store.History.CountCommit(revision, events.Sum(change => (long)change.Kv.Key.Length + change.Kv.Value.Length));
        var recordChanges = events.Where(change => change.Kv.Key != store.Keys.CommitMarker).Select(change => ToStoreChange(change, revision));
        var watchedChanges = recordChanges.Where(change => change.Path.StartsWith(prefix, StringComparison.Ordinal));
        received.Add(new(revision, [.. watchedChanges]));
        events.Clear();
    }

    private StoreChange ToStoreChange(Event change, Revision revision)
    {
        var value = change.Type == Event.Types.Type.Put ? change.Kv.Value.Memory : default(ReadOnlyMemory<byte>?);
        return new(store.Keys.PathOf(change.Kv), value, revision);
    }
}
