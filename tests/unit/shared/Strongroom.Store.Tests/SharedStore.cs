namespace Strongroom.Store.Tests;

/// <summary>
/// Simulates another process that uses the same store. Disposing it does not close the inner store. A test can pause its watches and
/// suppress the replies to its commits.
/// </summary>
internal sealed class SharedStore(IStore inner) : IStore
{
    private volatile TaskCompletionSource? _pause;

    /// <summary>Called for each commit. null: commit normally. true: commit but do not reply. false: neither commit nor reply.</summary>
    public Func<StoreTransaction, bool?> NoAnswer { get; set; } = _ => null;

    /// <summary>Whether the store can't be read at the moment.</summary>
    public bool IsAway { get; set; }

    public Predicate<ReadRequest> FailsRead { get; set; } = _ => false;

    public int PageSize { get; init; } = int.MaxValue;

    /// <summary>Called after each commit that gets no reply.</summary>
    public Action AfterCommit { get; set; } = () => { };

    public void Pause() => _pause = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume()
    {
        var pause = _pause;
        _pause = null;
        pause?.SetResult();
    }

    public ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel) =>
        FailsRead(request)
            ? throw new StoreAwayException("the store is away")
            : inner.ReadAsync(request with { Limit = Math.Min(request.Limit, PageSize) }, cancel);

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel) => new WriteLock(this, await inner.TakeWriteLockAsync(cancel));

    public IStoreWatch Watch(string prefix, Revision after) => new PausingWatch(this, inner.Watch(prefix, after));

    public ValueTask CompactAsync(Revision upTo, CancellationToken cancel) => inner.CompactAsync(upTo, cancel);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class WriteLock(SharedStore store, IWriteLock inner) : IWriteLock
    {
        public async ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
        {
            switch (store.NoAnswer(transaction))
            {
                case false:
                    return CommitOutcome.Unknown;
                case true:
                    await inner.CommitAsync(transaction, cancel);
                    store.AfterCommit();
                    return CommitOutcome.Unknown;
                default:
                    return await inner.CommitAsync(transaction, cancel);
            }
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class PausingWatch(SharedStore store, IStoreWatch inner) : IStoreWatch
    {
        public async ValueTask WaitAsync(CancellationToken cancel)
        {
            await inner.WaitAsync(cancel);
            await (store._pause?.Task ?? Task.CompletedTask).WaitAsync(cancel);
        }

        public ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel) =>
            store.IsAway ? throw new StoreAwayException("the store is away") : inner.CatchUpAsync(cancel);

        public void Advance(Revision revision) => inner.Advance(revision);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
