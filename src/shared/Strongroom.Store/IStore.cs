namespace Strongroom.Store;

/// <summary>
/// Ordered records with revisions. The semantics are those of etcd, so that callers need not know whether the records are in SQLite on one
/// host or in etcd on several hosts. The store contains only encrypted data and is not trusted.
/// An implementation may block the calling thread for as long as an fsync takes. If a store fails, it throws a
/// <see cref="StoreException"/>.
/// </summary>
public interface IStore : IAsyncDisposable
{
    /// <summary>The store's servers as they were some seconds ago. Empty if the store is on this machine.</summary>
    IReadOnlyList<StoreMember> Members => [];

    /// <summary>The best size of a page for reading all records. For each page, etcd counts all remaining records.</summary>
    int RecordsPerScanPage => 4096;

    /// <summary>Reads a page of the records whose path starts with a prefix, at one revision.</summary>
    ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel);

    /// <summary>Waits in the queue of writers, and returns when the caller has the write lock.</summary>
    /// <exception cref="StoreBusyException">Another writer did not release the lock before the timeout.</exception>
    ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel);

    /// <summary>Watches changes of records whose path starts with a prefix, from after a revision.</summary>
    IStoreWatch Watch(string prefix, Revision after);

    /// <summary>Deletes the history up to a revision. Reading or watching from before it is then refused as compacted.</summary>
    ValueTask CompactAsync(Revision upTo, CancellationToken cancel);

    /// <summary>Takes the write lock, commits one transaction, and releases the lock.</summary>
    async ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        await using var writeLock = await TakeWriteLockAsync(cancel);
        return await writeLock.CommitAsync(transaction, cancel);
    }
}
