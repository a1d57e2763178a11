namespace Strongroom.Store.Sqlite;

internal sealed class SqliteTurn(SqliteFiles files, TurnLock turns, SqliteWriter writer) : IStoreTurn
{
    public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        transaction.Validate();
        return ValueTask.FromResult(Write(() => writer.Commit(transaction)));
    }

    /// <summary>
    /// Writes, and then checks that the open files are still at their paths. Only after this is the commit reported as
    /// durable.
    /// </summary>
    internal CommitOutcome Write(Func<CommitOutcome> write)
    {
        CommitOutcome outcome;
        turns.NoteBusy();
        try
        {
            outcome = write();
        }
        finally
        {
            turns.NoteIdle();
        }
        files.Check();
        return outcome;
    }

    public ValueTask DisposeAsync()
    {
        turns.Give();
        return ValueTask.CompletedTask;
    }
}
