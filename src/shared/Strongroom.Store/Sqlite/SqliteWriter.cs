using Microsoft.Data.Sqlite;

namespace Strongroom.Store.Sqlite;

/// <summary>The only connection of a store that writes. Use it only under the write lock; so only one thread uses it at a time.</summary>
internal sealed class SqliteWriter : IDisposable
{
    // A replaced record may need some more bytes, for example because a counter or a time has grown.
    private const int RecordSlack = 64;

    private readonly SqliteConnection _connection;
    private readonly SqliteFiles _files;
    private readonly SqliteStoreOptions _options;
    private readonly SqliteRoom _room;
    private readonly SqliteCommand _begin;
    private readonly SqliteCommand _commit;
    private readonly SqliteCommand _rollback;
    private readonly SqliteCommand _readState;
    private readonly SqliteCommand _writeState;
    private readonly SqliteCommand _find;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _delete;
    private readonly SqliteCommand _addChange;
    private readonly SqliteCommand _sumChangeBytes;
    private readonly SqliteCommand _deleteChanges;

    public SqliteWriter(SqliteConnection connection, SqliteFiles files, SqliteStoreOptions options)
    {
        _files = files;
        _options = options;
        _connection = SqliteDatabase.PrepareWriter(connection, files.Database, options);
        Index = new(_connection);
        _room = new(_connection, files);
        _room.ReserveInitialSpace();
        _begin = Prepare("BEGIN IMMEDIATE");
        _commit = Prepare("COMMIT");
        _rollback = Prepare("ROLLBACK");
        _readState = Prepare("SELECT revision, compacted, history_bytes FROM state");
        _writeState = Prepare("UPDATE state SET revision=$revision, compacted=$compacted, history_bytes=$bytes", "$revision", "$compacted", "$bytes");
        _find = Prepare("SELECT revision, value FROM records WHERE path=$path", "$path");
        _put = Prepare("INSERT OR REPLACE INTO records VALUES ($path, $revision, $value)", "$path", "$revision", "$value");
        _delete = Prepare("DELETE FROM records WHERE path=$path", "$path");
        _addChange = Prepare("INSERT INTO changes VALUES ($place, $path, $value, $before, $revision)", "$place", "$path", "$value", "$before", "$revision");
        _sumChangeBytes = Prepare(
            "SELECT ifnull(sum(ifnull(length(value), 0) + ifnull(length(before), 0)), 0) FROM changes WHERE place BETWEEN $first AND $last",
            "$first",
            "$last"
        );
        _deleteChanges = Prepare("DELETE FROM changes WHERE place BETWEEN $first AND $last", "$first", "$last");
    }

    public WalIndex Index { get; }

    /// <summary>Commits and fsyncs. On a full disk, uses the reserved space unless a record would grow.</summary>
    /// <exception cref="StoreFullException">The disk is full. Nothing was written.</exception>
    public CommitOutcome Commit(StoreTransaction transaction)
    {
        var grows = true; // assumed until the records have been compared
        try
        {
            return InTransaction(() => Write(transaction, out grows));
        }
        catch (StoreFullException) when (!grows)
        {
            EmptyWal();
            return InTransaction(() =>
            {
                DeleteHistoryForSpace();
                return Write(transaction, out _);
            });
        }
    }

    public CommitOutcome Compact(Revision upTo) =>
        InTransaction(() =>
        {
            var state = ReadState();
            var target = Math.Min(upTo.Value, state.Revision.Value);
            if (target > state.Compacted.Value)
            {
                DeleteHistory(ref state, new(target));
                WriteState(state);
            }
            return CommitOutcome.Committed(state.Revision);
        });

    public void Dispose()
    {
        SqliteCommand[] commands = [_begin, _commit, _rollback, _readState, _writeState, _find, _put, _delete, _addChange, _sumChangeBytes, _deleteChanges];
        foreach (var command in commands)
        {
            command.Dispose();
        }
        _connection.Dispose();
    }

    /// <summary>Returns the key of a commit's first change in the history. A commit has fewer than 256 changes.</summary>
    internal static long FirstChangeKey(Revision revision) => revision.Value << 8;

    // Writes the records and their history, unless a compared record has changed.
    // Sets `grows` if a record is new, or becomes longer by more than RecordSlack.
    private CommitOutcome Write(StoreTransaction transaction, out bool grows)
    {
        var oldRecords = new Dictionary<string, (Revision Revision, byte[]? Value)>(transaction.Operations.Count, StringComparer.Ordinal);
        grows = false;
        foreach (var compare in transaction.Compares)
        {
            oldRecords[compare.Path] = Find(compare.Path);
            if (oldRecords[compare.Path].Revision != compare.Modified)
            {
                return CommitOutcome.Conflict;
            }
        }
        foreach (var operation in transaction.Operations)
        {
            if (!oldRecords.TryGetValue(operation.Path, out var before))
            {
                before = Find(operation.Path);
                oldRecords[operation.Path] = before;
            }
            grows |= operation.Value is { } after && (before.Value is null || after.Length > before.Value.Length + RecordSlack);
        }
        var state = ReadState();
        var revision = new Revision(state.Revision.Value + 1);
        var changeKey = FirstChangeKey(revision);
        foreach (var operation in transaction.Operations)
        {
            var before = oldRecords[operation.Path];
            if (operation.Value is null && before.Value is null)
            {
                continue;
            }
            var value = operation.Value?.ToArray();
            if (value is null)
            {
                Run(_delete, operation.Path);
            }
            else
            {
                Run(_put, operation.Path, revision.Value, value);
            }
            Run(_addChange, changeKey++, operation.Path, (object?)value ?? DBNull.Value, (object?)before.Value ?? DBNull.Value, before.Revision.Value);
            state.HistoryBytes += (value?.Length ?? 0) + (before.Value?.Length ?? 0);
        }
        state.Revision = revision;
        TrimHistory(ref state);
        WriteState(state);
        _room.ReserveForCommit(grows);
        return CommitOutcome.Committed(revision);
    }

    private void EmptyWal()
    {
        try
        {
            _room.EmptyWal();
        }
        catch (SqliteException failed) when (SqliteErrors.Translate(failed, _files, _room.SystemError) is { } cause)
        {
            if (cause.Fatal) // After other errors, the caller still tries its write.
            {
                throw cause;
            }
        }
    }

    // Deletes history to make space for the present write. HSMs that have not read it yet must read all records again.
    private void DeleteHistoryForSpace()
    {
        var state = ReadState();
        while (state.KeptCommits > 1 && _room.FreePages < SqliteRoom.SparePages)
        {
            var commitsToDelete = Math.Min(state.KeptCommits - 1, 16);
            DeleteHistory(ref state, upTo: new Revision(state.Compacted.Value + commitsToDelete));
        }
        WriteState(state);
    }

    private CommitOutcome InTransaction(Func<CommitOutcome> work)
    {
        var systemError = 0;
        try
        {
            _begin.ExecuteNonQuery();
            CommitOutcome outcome;
            try
            {
                outcome = work();
                Fault.Point("sqlite.before-commit");
                Run(outcome.Status == CommitStatus.Committed ? _commit : _rollback);
            }
            catch
            {
                systemError = _room.SystemError; // before another call changes it
                RollBack();
                throw;
            }
            Fault.Point("sqlite.after-commit");
            return outcome;
        }
        catch (Exception failed) when (SqliteErrors.Translate(failed, _files, systemError) is { } cause)
        {
            throw cause;
        }
    }

    // Many errors have already ended the transaction (sqlite.org/lang_transaction.html 3.1). Then a rollback would fail.
    private void RollBack()
    {
        var isInTransaction = SQLitePCL.raw.sqlite3_get_autocommit(_connection.Handle) == 0;
        if (isInTransaction)
        {
            _rollback.ExecuteNonQuery();
        }
    }

    // Deletes the oldest commits while the history is too long. At most four, so that no commit takes long.
    private void TrimHistory(ref State state)
    {
        for (var i = 0; i < 4; i++)
        {
            var fits = state.KeptCommits <= _options.HistoryCommits && state.HistoryBytes <= _options.HistoryBytes;
            if (fits || state.KeptCommits <= 1)
            {
                return;
            }
            DeleteHistory(ref state, new(state.Compacted.Value + 1));
        }
    }

    private void DeleteHistory(ref State state, Revision upTo)
    {
        long first = FirstChangeKey(new(state.Compacted.Value + 1));
        long last = FirstChangeKey(new(upTo.Value + 1)) - 1;
        Bind(_sumChangeBytes, first, last);
        state.HistoryBytes -= (long)_sumChangeBytes.ExecuteScalar()!;
        Run(_deleteChanges, first, last);
        state.Compacted = upTo;
    }

    private (Revision Revision, byte[]? Value) Find(string path)
    {
        Bind(_find, path);
        using var reader = _find.ExecuteReader();
        return reader.Read() ? (new(reader.GetInt64(0)), reader.GetFieldValue<byte[]>(1)) : (Revision.None, null);
    }

    private State ReadState()
    {
        using var reader = _readState.ExecuteReader();
        return reader.Read()
            ? new State(Revision: new(reader.GetInt64(0)), Compacted: new(reader.GetInt64(1)), HistoryBytes: reader.GetInt64(2))
            : throw new StoreDamagedException(_files.Database, "the row with the store's revision is missing");
    }

    private void WriteState(State state) => Run(_writeState, state.Revision.Value, state.Compacted.Value, state.HistoryBytes);

    private static void Run(SqliteCommand command, params ReadOnlySpan<object> values)
    {
        Bind(command, values);
        command.ExecuteNonQuery();
    }

    private static void Bind(SqliteCommand command, params ReadOnlySpan<object> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i];
        }
    }

    private SqliteCommand Prepare(string sql, params ReadOnlySpan<string> parameters)
    {
        var command = SqliteDatabase.CreateCommand(_connection, sql);
        foreach (var name in parameters)
        {
            command.Parameters.Add(new SqliteParameter { ParameterName = name });
        }
        return command;
    }

    private record struct State(Revision Revision, Revision Compacted, long HistoryBytes)
    {
        public readonly long KeptCommits => Revision.Value - Compacted.Value;
    }
}
