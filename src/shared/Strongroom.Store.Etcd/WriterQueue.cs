using Google.Protobuf;
using Grpc.Core;

namespace Strongroom.Store.Etcd;

/// <summary>
/// The queue of writers in different processes. Each writer has a key in etcd, and they take turns in the order in which the keys were created. Without the
/// queue, writers whose commits conflict would disturb each other again and again.
/// The queue only saves work. The compares of the transactions protect the records. So a writer that has died or is slow blocks nobody: the writer behind it
/// removes its place after <see cref="MaxLockTime"/>.
/// Only the holder of the process's write lock uses this object.
/// </summary>
internal sealed class WriterQueue(EtcdStore store, TimeSpan quickLockTime) : IDisposable
{
    // A watch of the queue. It stays open from one write to the next as long as other processes write. A new watch that
    // starts at an earlier revision would have to wait, because etcd serves such watches only every 100 ms.
    private AsyncDuplexStreamingCall<WatchRequest, WatchResponse>? _stream;
    private Task<bool> _nextAnswer = Task.FromResult(false);

    // The last time at which another writer was ahead of this process.
    private long _lastWaitedAt;

    /// <summary>Whether other processes have written recently.</summary>
    public bool IsContended => _stream is not null;

    // A write needs about four answers of etcd. A writer that is skipped too early must write again, which makes all writes slower.
    private TimeSpan MaxLockTime => quickLockTime + (6 * store.Etcd.AverageWriteTime);

    /// <summary>Waits until all earlier writers have left the queue. Returns early if the watch breaks.</summary>
    /// <param name="queue">The queue, as it was read when this writer entered it.</param>
    public async Task WaitAsync(ByteString ownPlace, RangeResponse queue, CancellationToken cancel)
    {
        var ahead = ListWritersAhead(ownPlace, queue);
        if (ahead.Count == 0)
        {
            var isWatchUnused = store.Clock.GetElapsedTime(_lastWaitedAt) > MaxLockTime;
            if (isWatchUnused)
            {
                CloseWatch();
            }
            return;
        }
        _lastWaitedAt = store.Clock.GetTimestamp();
        try
        {
            var readAt = queue.Kvs.First(place => place.Key == ownPlace).CreateRevision;
            if (_stream is null) // A new watch misses earlier changes, so the queue is read again.
            {
                await OpenWatchAsync(cancel);
                queue = await store.Etcd.ReadAsync((records, options) => records.RangeAsync(Transactions.Queue(store.Keys), options), cancel);
                ahead = ListWritersAhead(ownPlace, queue);
                readAt = queue.Header.Revision;
            }
            await WaitUntilGoneAsync(ahead, readAt, cancel);
        }
        catch (Exception broken) when (broken is (RpcException or OperationCanceledException) && !cancel.IsCancellationRequested)
        {
            CloseWatch(); // Without the watch, nothing shows when the lock is free. So the commit is tried now.
        }
    }

    public async Task RemoveAsync(ByteString place)
    {
        using var deadline = new CancellationTokenSource(MaxLockTime);
        try
        {
            await store.Etcd.WriteAsync(Transactions.LeaveQueue(place), deadline.Token);
        }
        catch (OperationCanceledException)
        {
            // etcd is slow. The writers that are queued behind this key will remove it.
        }
    }

    public void Dispose() => CloseWatch();

    private void CloseWatch()
    {
        _stream?.Dispose();
        _stream = null;
    }

    // Returns the keys of the earlier writers, oldest first. Empty if other writers have removed this writer's key.
    private static List<ByteString> ListWritersAhead(ByteString ownPlace, RangeResponse queue)
    {
        var ownRevision = queue.Kvs.FirstOrDefault(place => place.Key == ownPlace)?.CreateRevision ?? 0;
        var earlier = queue.Kvs.Where(place => place.CreateRevision < ownRevision);
        return [.. earlier.OrderBy(place => place.CreateRevision).Select(place => place.Key)];
    }

    private async Task OpenWatchAsync(CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(MaxLockTime);
        _stream = store.Etcd.OpenWatchStream(CancellationToken.None).Stream;
        var range = new WatchCreateRequest { Key = store.Keys.Writers, RangeEnd = store.Keys.WritersEnd };
        await _stream.RequestStream.SendAsync(new() { CreateRequest = range }, deadline.Token);
        await _stream.ResponseStream.MoveNext(deadline.Token); // etcd confirms that it watches
        _nextAnswer = _stream.ResponseStream.MoveNext(CancellationToken.None);
    }

    // Waits until each writer ahead has left the queue, or the watch ends. Removes writers that exceed MaxLockTime.
    private async Task WaitUntilGoneAsync(List<ByteString> ahead, long readAt, CancellationToken cancel)
    {
        var timeout = Task.Delay(MaxLockTime, cancel);
        while (ahead.Count > 0)
        {
            var first = ahead[0];
            if (await Task.WhenAny(_nextAnswer, timeout) == timeout)
            {
                await timeout; // throws if it was cancelled
                ahead.RemoveAt(0);
                await RemoveAsync(first); // That writer has died or is too slow.
            }
            else if (await _nextAnswer) // false if the watch has ended
            {
                var changes = _stream!.ResponseStream.Current.Events.Where(change => change.Kv.ModRevision > readAt);
                var deletions = changes.Where(change => change.Type == Event.Types.Type.Delete);
                var removed = deletions.Select(change => change.Kv.Key).ToHashSet();
                ahead.RemoveAll(removed.Contains);
                _nextAnswer = _stream.ResponseStream.MoveNext(CancellationToken.None);
            }
            else
            {
                CloseWatch();
                return;
            }
            if (ahead.Count > 0 && ahead[0] != first)
            {
                timeout = Task.Delay(MaxLockTime, cancel); // The next writer gets its own time.
            }
        }
    }
}
