using Microsoft.Data.Sqlite;

namespace Strongroom.Store.Sqlite;

/// <summary>A connection for reading. Thread-safe; only one thread reads at a time.</summary>
internal sealed class SqliteReader(SqliteConnection connection, SqliteFiles files) : IDisposable
{
    /// <summary>Maximum number of changes that one call returns. The last commit is always complete, so there can be some more.</summary>
    private const int ChangesAtOnce = 4096;

    private readonly SqliteConnection _connection = SqliteDatabase.PrepareReader(connection);

    // A connection can be used by only one thread at a time. The lock is held during one read, never across an await.
    private readonly Lock _lock = new();

    /// <summary>Changes when another connection commits, in this or another process.</summary>
    public long ReadDataVersion() => UnderLock(() => SqliteDatabase.QueryNumber(_connection, "PRAGMA data_version"));

    public Revision ReadRevision() => UnderLock(() => new Revision(SqliteDatabase.QueryNumber(_connection, "SELECT revision FROM state")));

    public ReadPage Read(ReadRequest request) =>
        InTransaction(() =>
        {
            var (revision, compacted) = ReadState();
            var at = request.At ?? revision;
            if (at < compacted || at > revision)
            {
                return new ReadPage(Records: null, at, Next: null, compacted);
            }
            var page = ReadCurrent(request, out var more);
            var next = more ? page[^1].Path : null;
            var records = at < revision ? RollBackTo(page, at, request, lastPath: next) : page;
            return new ReadPage(records, at, next, compacted);
        });

    public WatchResult ReadChangesAfter(string prefix, Revision after) =>
        InTransaction(() =>
        {
            files.Check();
            var (revision, compacted) = ReadState();
            if (revision < after)
            {
                throw new StoreDamagedException(
                    files.Database,
                    $"the revision of the store went back from {after} to {revision} while this process had it open"
                );
            }
            if (after < compacted)
            {
                return new WatchResult(Changes: null, after);
            }
            using var command = CreateCommand(
                "SELECT place >> 8, path, value FROM changes WHERE place >= $first ORDER BY place", // >> 8: the revision
                SqliteWriter.FirstChangeKey(new(after.Value + 1))
            );
            using var reader = command.ExecuteReader();
            var changes = new List<StoreChange>();
            var upTo = after;
            for (var rowsRead = 0; reader.Read(); rowsRead++)
            {
                var at = new Revision(reader.GetInt64(0));
                if (at != upTo && rowsRead >= ChangesAtOnce) // stops only between two commits
                {
                    return new WatchResult(changes, upTo);
                }
                upTo = at;
                var path = reader.GetString(1);
                if (path.StartsWith(prefix, StringComparison.Ordinal))
                {
                    var value = reader.IsDBNull(2) ? default(ReadOnlyMemory<byte>?) : reader.GetFieldValue<byte[]>(2);
                    changes.Add(new StoreChange(path, value, at));
                }
            }
            return new WatchResult(changes, revision);
        });

    public void Dispose() => _connection.Dispose();

    private List<StoredRecord> ReadCurrent(ReadRequest request, out bool more)
    {
        // The query has only one lower bound. With two, SQLite seeks to the first one, and then reads every row up to the second one.
        var sql = request.After is null
            ? "SELECT path, value, revision FROM records WHERE path >= $prefix AND path < $end ORDER BY path LIMIT $limit"
            : "SELECT path, value, revision FROM records WHERE path > $after AND path < $end ORDER BY path LIMIT $limit";
        using var command = CreateCommand(sql, request.After ?? request.Prefix, PrefixEnd(request.Prefix), request.Limit + 1);
        using var reader = command.ExecuteReader();
        var page = new List<StoredRecord>(Math.Min(request.Limit, 1024));
        var unusedBuffer = request.Buffer;
        while (page.Count < request.Limit && reader.Read())
        {
            var stored = SQLitePCL.raw.sqlite3_column_blob(reader.Handle, 1);
            Memory<byte> value;
            if (stored.TryCopyTo(unusedBuffer.Span))
            {
                value = unusedBuffer[..stored.Length];
                unusedBuffer = unusedBuffer[stored.Length..];
            }
            else
            {
                value = stored.ToArray();
            }
            page.Add(new(reader.GetString(0), value, new(reader.GetInt64(2))));
        }
        more = page.Count == request.Limit && reader.Read(); // The query returns one extra row for this.
        return page;
    }

    // Returns the page as it was at the revision `at`. A record's first change after `at` contains its old value.
    // min(place) selects that change: SQLite takes the other columns from its row (sqlite.org/lang_select.html 2.4).
    private List<StoredRecord> RollBackTo(List<StoredRecord> page, Revision at, ReadRequest request, string? lastPath)
    {
        using var command = CreateCommand(
            "SELECT path, before, before_revision, min(place) FROM changes WHERE place >= $first AND path >= $prefix AND path < $end AND path > $after AND ($last IS NULL OR path <= $last) GROUP BY path",
            SqliteWriter.FirstChangeKey(new(at.Value + 1)),
            request.Prefix,
            PrefixEnd(request.Prefix),
            request.After ?? "",
            (object?)lastPath ?? DBNull.Value
        );
        using var reader = command.ExecuteReader();
        var records = new SortedDictionary<string, StoredRecord>(page.ToDictionary(record => record.Path), StringComparer.Ordinal);
        while (reader.Read())
        {
            var path = reader.GetString(0);
            if (reader.IsDBNull(1))
            {
                records.Remove(path);
            }
            else
            {
                records[path] = new(path, reader.GetFieldValue<byte[]>(1), new(reader.GetInt64(2)));
            }
        }
        return [.. records.Values];
    }

    private (Revision Revision, Revision Compacted) ReadState()
    {
        using var command = CreateCommand("SELECT revision, compacted FROM state");
        using var reader = command.ExecuteReader();
        return reader.Read()
            ? (new Revision(reader.GetInt64(0)), new Revision(reader.GetInt64(1)))
            : throw new StoreDamagedException(files.Database, "the row with the store's revision is missing");
    }

    // Paths contain only printable ASCII characters, so the next character after them (0x7F) ends the range.
    private static string PrefixEnd(string prefix) => prefix + "\u007f";

    private T InTransaction<T>(Func<T> read) =>
        UnderLock(() =>
        {
            SqliteDatabase.Execute(_connection, "BEGIN");
            try
            {
                return read();
            }
            finally
            {
                SqliteDatabase.Execute(_connection, "COMMIT");
            }
        });

    private T UnderLock<T>(Func<T> read)
    {
        lock (_lock)
        {
            try
            {
                return read();
            }
            catch (Exception failed) when (SqliteErrors.Translate(failed, files) is { } cause)
            {
                throw cause;
            }
        }
    }

    // Binds the values to the $names of the SQL text, in the order in which the names appear.
    private SqliteCommand CreateCommand(string sql, params ReadOnlySpan<object> values)
    {
        var command = SqliteDatabase.CreateCommand(_connection, sql);
        var nameStart = 0;
        foreach (var value in values)
        {
            nameStart = sql.IndexOf('$', nameStart) + 1;
            var nameEnd = nameStart;
            while (nameEnd < sql.Length && char.IsAsciiLetter(sql[nameEnd]))
            {
                nameEnd++;
            }
            command.Parameters.AddWithValue(sql[(nameStart - 1)..nameEnd], value);
        }
        return command;
    }
}
