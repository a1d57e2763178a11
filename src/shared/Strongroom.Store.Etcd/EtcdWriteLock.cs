using Google.Protobuf;

namespace Strongroom.Store.Etcd;

/// <summary>
/// The advisory write lock. As long as no other process writes, a commit needs only one transaction. If a writer meets another one, it enters the
/// <see cref="WriterQueue"/>, so that its next attempt succeeds. After that, it enters the queue each time it takes the lock, until no other process writes.
/// </summary>
internal sealed class EtcdWriteLock(EtcdStore store) : IWriteLock
{
    private readonly ByteString _place = store.Keys.Writer(Guid.NewGuid());

    // True as soon as a transaction may have put this writer's place into the queue.
    private bool _queued;

    public bool OthersWrote { get; private set; }

    /// <summary>Enters the queue if other processes have written recently.</summary>
    public async Task BeginAsync(CancellationToken cancel)
    {
        if (!store.Queue.IsFollowed)
        {
            return;
        }
        _queued = true;
        OthersWrote = true;
        if (await store.Etcd.WriteAsync(Transactions.Queue(store.Keys, _place), cancel) is { } queued)
        {
            await store.Queue.WaitAsync(_place, queue: queued.Responses[1].ResponseRange, cancel);
        }
    }

    /// <summary>Commits at once if no other writer is queued. Otherwise waits for its turn, and commits then.</summary>
    public async ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        transaction.Validate();
        if (!_queued)
        {
            var request = Transactions.CommitOrQueue(store.Keys, transaction, _place);
            var firstTry = await store.Etcd.WriteAsync(request, cancel);
            if (firstTry is { Succeeded: true })
            {
                return NoteCommitted(firstTry);
            }
            _queued = true; // A failed transaction enters the queue, and an unanswered one may have.
            if (firstTry is null)
            {
                return CommitOutcome.Unknown;
            }
            await store.Queue.WaitAsync(_place, queue: firstTry.Responses[1].ResponseRange, cancel);

            // The transaction may have failed only because there were other writers. That is not a conflict.
            var compared = await store.Etcd.ReadAsync((records, options) => records.TxnAsync(Transactions.Compares(store.Keys, transaction), options), cancel);
            if (!compared.Succeeded)
            {
                return CommitOutcome.Conflict;
            }
        }
        var answer = await store.Etcd.WriteAsync(Transactions.Commit(store.Keys, transaction, _place), cancel);
        if (answer is { Succeeded: true })
        {
            _queued = false;
            return NoteCommitted(answer);
        }
        return answer is null ? CommitOutcome.Unknown : CommitOutcome.Conflict;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_queued)
            {
                await store.Queue.RemoveAsync(_place);
            }
            if (store.History.TakeDue() is { } compactUpTo)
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

    private CommitOutcome NoteCommitted(TxnResponse answer)
    {
        store.Etcd.LastSeen.NoteCommit(answer.Header.Revision);
        return CommitOutcome.Committed(new(answer.Header.Revision));
    }
}
