namespace Strongroom.Store.Sqlite;

internal sealed class SqliteWriteLock(SqliteFiles files, WriteLockFile lockFile, SqliteWriter writer) : IWriteLock
{
    public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        transaction.Validate();
        return ValueTask.FromResult(Write(() => writer.Commit(transaction)));
    }

    /// <summary>Writes. The commit counts as durable only if the open files are still at their paths then.</summary>
    internal CommitOutcome Write(Func<CommitOutcome> write)
    {
        CommitOutcome outcome;
        lockFile.NoteBusy();
        try
        {
            outcome = write();
        }
        finally
        {
            lockFile.NoteIdle();
        }
        files.Check();
        return outcome;
    }

    public ValueTask DisposeAsync()
    {
        lockFile.Give();
        return ValueTask.CompletedTask;
    }
}
