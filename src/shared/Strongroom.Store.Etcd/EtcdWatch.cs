namespace Strongroom.Store.Etcd;

internal sealed class EtcdWatch : IStoreWatch
{
    private static readonly TimeSpan DeliveryDeadline = TimeSpan.FromSeconds(1);
    private const int MaxRestarts = 5;

    private readonly EtcdStore _store;
    private readonly ReceivedCommits _received;
    private readonly CommitStream _stream;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _reading;

    public EtcdWatch(EtcdStore store, string prefix, Revision after)
    {
        _store = store;
        _received = new(after);
        _stream = new(store, prefix, _received);
        _reading = Task.Run(() => _stream.RunAsync(_stop.Token));
    }

    /// <summary>
    /// Waits for a change to report. If this process has the write lock, also waits until the lock is released.
    /// The change may be the writer's own commit, which the writer removes with <see cref="Advance"/>.
    /// </summary>
    public async ValueTask WaitAsync(CancellationToken cancel)
    {
        var seenUnderLock = Revision.None;
        while (true)
        {
            var firstUnreported = await _received.WaitForUnreportedAsync(cancel);
            var released = _store.LockReleased;
            if (firstUnreported == seenUnderLock || released.IsCompleted)
            {
                return;
            }
            seenUnderLock = firstUnreported;
            await released.WaitAsync(cancel);
        }
    }

    /// <summary>Asks etcd for the newest commit, and waits until it arrives. Restarts a late stream.</summary>
    public async ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel)
    {
        var newest = await _store.ReadNewestCommitAsync(cancel);
        for (var restarts = 0; ; restarts++)
        {
            _stream.EndRetryPause();
            try
            {
                await _received.WaitForRevisionAsync(newest.Commit, cancel).WaitAsync(DeliveryDeadline, _store.Clock, cancel);
                return _received.Take(newest);
            }
            catch (TimeoutException) when (restarts < MaxRestarts)
            {
                _stream.Restart();
            }
            catch (TimeoutException)
            {
                throw new StoreAwayException(
                    $"{_store.Location}: etcd answers, but none of its members delivers the changes up to revision {newest.Commit}. The HSM goes on by itself when one does; etcd's logs may say what holds them up."
                );
            }
        }
    }

    public void Advance(Revision revision) => _received.SkipUpTo(revision);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _reading;
        _stream.Dispose();
        _stop.Dispose();
    }
}
