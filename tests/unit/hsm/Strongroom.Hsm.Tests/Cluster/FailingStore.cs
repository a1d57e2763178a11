using Strongroom.Store;

namespace Strongroom.Hsm.Tests.Cluster;

/// <summary>A store whose disk can be full, that can be temporarily unavailable, and that others can change at the same time.</summary>
/// <param name="inner">The real store.</param>
/// <param name="isFull">Whether the disk is full.</param>
/// <param name="isAway">Whether the store can't be read.</param>
/// <param name="beforeLock">Called before each commit, after the HSM has checked the request.</param>
internal sealed class FailingStore(IStore inner, Func<bool> isFull, Func<bool> isAway, Func<Task> beforeLock) : IStore
{
    public ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel) => inner.ReadAsync(request, cancel);

    public IStoreWatch Watch(string prefix, Revision after) => new Watcher(inner.Watch(prefix, after), isAway);

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel)
    {
        await beforeLock();
        return new WriteLock(await inner.TakeWriteLockAsync(cancel), isFull);
    }

    public ValueTask CompactAsync(Revision upTo, CancellationToken cancel) => inner.CompactAsync(upTo, cancel);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private sealed class WriteLock(IWriteLock inner, Func<bool> isFull) : IWriteLock
    {
        public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel) =>
            isFull() ? throw new StoreFullException("a test's store", null) : inner.CommitAsync(transaction, cancel);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class Watcher(IStoreWatch inner, Func<bool> isAway) : IStoreWatch
    {
        public ValueTask WaitAsync(CancellationToken cancel) => inner.WaitAsync(cancel);

        public ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel) =>
            isAway() ? throw new StoreAwayException("a test's store does not answer") : inner.CatchUpAsync(cancel);

        public void Advance(Revision revision) => inner.Advance(revision);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
