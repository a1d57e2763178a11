using Google.Protobuf;

namespace Strongroom.Store.Etcd;

/// <summary>
/// The advisory write lock. As long as no other process writes, a commit needs only one transaction. If a writer meets another one, it enters the
/// <see cref="WriterQueue"/>, so that its next attempt succeeds. After that, it enters the queue each time it takes the lock, until no other process writes.
/// </summary>
internal sealed class EtcdWriteLock(EtcdStore store) : IWriteLock
{
    private readonly ByteString _queueKey = store.Keys.Writer(Guid.NewGuid());

    // True as soon as a transaction may have put this writer's place into the queue.
    private bool _mayBeQueued;

    public bool OthersWrote { get; private set; }

    /// <summary>Enters the queue if other processes have written recently.</summary>
    public async Task QueueIfContendedAsync(CancellationToken cancel)
    {
        if (!store.Queue.IsContended)
        {
            return;
        }
        _mayBeQueued = true;
        OthersWrote = true;
        if (await store.Etcd.WriteAsync(Transactions.Queue(store.Keys, _queueKey), cancel) is { } queued)
        {
            var queuedWriters = queued.Responses[1].ResponseRange; // Response 0 is that of entering the queue.
            await store.Queue.WaitAsync(_queueKey, queuedWriters, cancel);
        }
    }

    /// <summary>Commits at once if no other writer is queued. Otherwise waits for its turn, and commits then.</summary>
    public async ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        transaction.Validate();
        if (!_mayBeQueued)
        {
            var request = Transactions.CommitOrQueue(store.Keys, transaction, _queueKey);
            var firstTry = await store.Etcd.WriteAsync(request, cancel);
            if (firstTry is { Succeeded: true })
            {
                return RecordCommit(firstTry);
            }
            _mayBeQueued = true; // A failed transaction enters the queue, and an unanswered one may have.
            if (firstTry is null)
            {
                return CommitOutcome.Unknown;
            }
            var queuedWriters = firstTry.Responses[1].ResponseRange; // Response 0 is that of entering the queue.
            await store.Queue.WaitAsync(_queueKey, queuedWriters, cancel);

            // The transaction may have failed only because there were other writers. That is not a conflict.
            var compared = await store.Etcd.ReadAsync(
                (records, options) => records.TxnAsync(Transactions.CompareOnly(store.Keys, transaction), options),
                cancel
            );
            if (!compared.Succeeded)
            {
                return CommitOutcome.Conflict;
            }
        }
        var answer = await store.Etcd.WriteAsync(Transactions.Commit(store.Keys, transaction, _queueKey), cancel);
        if (answer is { Succeeded: true })
        {
            _mayBeQueued = false;
            return RecordCommit(answer);
        }
        return answer is null ? CommitOutcome.Unknown : CommitOutcome.Conflict;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_mayBeQueued)
            {
                await store.Queue.RemoveAsync(_queueKey);
            }
            if (store.History.TakeCompactionRevision() is { } compactUpTo)
            {
                await store.CompactAsync(compactUpTo, CancellationToken.None);
            }
        }
        catch (StoreException temporary) when (!temporary.Fatal)
        {
            // The other writers skip this writer's place in the queue, and a later writer compacts the history.
        }
        finally
        {
            store.ReleaseLock();
        }
    }

    private CommitOutcome RecordCommit(TxnResponse answer)
    {
        store.Etcd.LastSeen.RecordCommit(answer.Header.Revision);
        return CommitOutcome.Committed(new(answer.Header.Revision));
    }
}
