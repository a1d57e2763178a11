namespace Strongroom.Store.Memory;

internal sealed class MemoryWriteLock(MemoryStore store) : IWriteLock
{
    public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel) => ValueTask.FromResult(store.Commit(transaction));

    public ValueTask DisposeAsync()
    {
        store.ReleaseLock();
        return ValueTask.CompletedTask;
    }
}
