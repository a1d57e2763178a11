namespace Strongroom.Store.Sqlite;

internal sealed class SqliteWatch(SqliteReader reader, SqlitePoller poller, string prefix, Revision after) : IStoreWatch
{
    // Any thread can raise it.
    private long _place = after.Value;

    public ValueTask WaitAsync(CancellationToken cancel) => poller.WhenAfterAsync(new(Volatile.Read(ref _place)), cancel);

    public ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel)
    {
        var result = reader.ChangesAfter(prefix, new(Volatile.Read(ref _place)));
        Advance(result.UpTo);
        return ValueTask.FromResult(result);
    }

    public void Advance(Revision revision) => Highest.Raise(ref _place, revision.Value);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
