namespace Strongroom.Store.Sqlite;

internal sealed class SqliteWriteLock(SqliteFiles files, WriteLockFile lockFile, SqliteWriter writer) : IWriteLock
{
    public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel)
    {
        transaction.Validate();
        return ValueTask.FromResult(Write(() => writer.Commit(transaction)));
    }

    /// <summary>Runs the write and records the files' new state. Throws if a file was replaced meanwhile.</summary>
    internal CommitOutcome Write(Func<CommitOutcome> write)
    {
        CommitOutcome outcome;
        lockFile.MarkWriting();
        try
        {
            outcome = write();
        }
        finally
        {
            lockFile.SaveFileStates();
        }
        files.Check();
        return outcome;
    }

    public ValueTask DisposeAsync()
    {
        lockFile.ReleaseLock();
        return ValueTask.CompletedTask;
    }
}
