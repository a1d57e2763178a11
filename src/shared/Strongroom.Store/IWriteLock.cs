namespace Strongroom.Store;

/// <summary>
/// A store's write lock. Disposing it releases the lock. While it is held, no other HSM commits in SQLite. In etcd, the lock is only advisory, so another
/// HSM could commit, but usually does not. With the lock, many writers do not conflict again and again.
/// </summary>
public interface IWriteLock : IAsyncDisposable
{
    /// <summary>Whether other HSMs probably just committed. Apply their commits first, to avoid a conflict.</summary>
    bool OthersWrote => false;

    /// <summary>Commits a transaction if all its compares are true. A committed transaction is durable.</summary>
    /// <exception cref="StoreFullException">The disk is full. Nothing was written; reading still works.</exception>
    /// <exception cref="StoreDamagedException">The store's files were replaced, or another program has written to them.</exception>
    ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel);
}
