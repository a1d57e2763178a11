namespace Strongroom.Store.Memory;

internal sealed class MemoryWatch(MemoryStore store, string prefix, Revision after) : IStoreWatch
{
    // Any thread can raise it.
    private long _place = after.Value;

    public async ValueTask WaitAsync(CancellationToken cancel) => await store.WhenAfter(new(Volatile.Read(ref _place))).WaitAsync(cancel);

    public ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel)
    {
        var result = store.ChangesAfter(prefix, new(Volatile.Read(ref _place)));
        Advance(result.UpTo);
        return ValueTask.FromResult(result);
    }

    public void Advance(Revision revision) => Highest.Raise(ref _place, revision.Value);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
