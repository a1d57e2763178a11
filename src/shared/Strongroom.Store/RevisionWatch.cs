namespace Strongroom.Store;

/// <summary>The watch of a store on this machine, which can return the changes after any revision at once.</summary>
/// <param name="whenAfter">Waits until the store has a newer revision.</param>
internal sealed class RevisionWatch(Revision after, Func<Revision, WatchResult> changesAfter, Func<Revision, CancellationToken, ValueTask> whenAfter)
    : IStoreWatch
{
    // Any thread can raise it.
    private long _position = after.Value;

    public ValueTask WaitAsync(CancellationToken cancel) => whenAfter(new(Volatile.Read(ref _position)), cancel);

    public ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel)
    {
        var result = changesAfter(new(Volatile.Read(ref _position)));
        Advance(result.UpTo);
        return ValueTask.FromResult(result);
    }

    /// <summary>Raises the position to the revision, unless another thread has raised it further.</summary>
    public void Advance(Revision revision)
    {
        var current = Volatile.Read(ref _position);
        while (current < revision.Value)
        {
            // After a successful exchange, one more round reads the new position and ends the loop.
            current = Interlocked.CompareExchange(ref _position, revision.Value, current);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
