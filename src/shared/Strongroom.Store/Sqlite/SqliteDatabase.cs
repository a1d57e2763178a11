using System.Globalization;
using Microsoft.Data.Sqlite;
using Strongroom.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// The tables of a cluster's database, and how to open it.
/// records: the existing records. changes: the history, one row for each change. Its key is revision × 256 + number of the change in the
/// commit. It also contains the replaced value, so that recent revisions can be read. state: one row.
/// </summary>
internal static class SqliteDatabase
{
    /// <summary>PRAGMA application_id: "SROM".</summary>
    private const int ApplicationId = 0x53524f4d;

    /// <summary>PRAGMA user_version. Increase it when the tables change, and migrate older formats when they are opened.</summary>
    private const int FormatVersion = 1;

    // Four records of up to 2,000 bytes fit into a page; larger records need whole additional pages. With SQLite's default of 4096, each
    // KMS key would need such a page, and the database four times the disk space. Databases of earlier releases have that page size and
    // keep it.
    private const int PageSize = 8192;

    // When the WAL has this many bytes, SQLite copies it into the database.
    private const int WalBytes = 4 << 20;

    private const string Schema = """
        CREATE TABLE state (
            id INTEGER PRIMARY KEY CHECK (id = 1),
            revision INTEGER NOT NULL,
            compacted INTEGER NOT NULL,
            history_bytes INTEGER NOT NULL);
        INSERT INTO state VALUES (1, 0, 0, 0);
        CREATE TABLE records (
            path TEXT NOT NULL PRIMARY KEY,
            revision INTEGER NOT NULL,
            value BLOB NOT NULL) WITHOUT ROWID;
        CREATE TABLE changes (
            place INTEGER PRIMARY KEY,
            path TEXT NOT NULL,
            value BLOB,
            before BLOB,
            before_revision INTEGER NOT NULL);
        """;

    /// <exception cref="IOException">Something exists at this path already.</exception>
    public static void Create(string path)
    {
        // Build the database under a temporary name, so that a crash can't leave an incomplete store.
        var draft = $"{path}.{Guid.NewGuid():N}.new";
        try
        {
            using (var file = File.OpenHandle(draft, FileMode.CreateNew, FileAccess.ReadWrite))
            {
                Files.LinuxFile.MakePrivate(file, path);
            }
            using (var connection = Connect(draft))
            {
                Execute(connection, $"PRAGMA page_size={PageSize}; PRAGMA synchronous=FULL; BEGIN IMMEDIATE;");
                Execute(connection, Schema);
                Execute(connection, $"PRAGMA application_id={ApplicationId}; PRAGMA user_version={FormatVersion}; COMMIT; PRAGMA journal_mode=WAL;");
            }
            if (!File.Exists(path))
            {
                File.Delete(path + "-wal"); // SQLite would apply the log of a deleted database to the new one
            }
            File.Move(draft, path);
        }
        catch (SqliteException failed) when (SqliteErrors.Translate(failed, new SqliteFiles(Path.GetFullPath(path))) is { } cause)
        {
            throw cause;
        }
        finally
        {
            Array.ForEach([draft, draft + "-journal", draft + "-wal", draft + "-shm"], File.Delete);
        }
        DiskSync.DirectoryOf(path);
    }

    /// <summary>Opens a connection. Next call <see cref="PrepareWriter"/> or <see cref="PrepareReader"/>, which can fail on a full disk.</summary>
    public static SqliteConnection Connect(string path)
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder
            {
                DataSource = path,
                Mode = SqliteOpenMode.ReadWrite, // a reader of a WAL database also writes, to the shared-memory file
                Pooling = false,
                DefaultTimeout = 5, // seconds; HSMs wait in the queue of the lock file, so this is only for other programs
            }.ToString()
        );
        connection.Open();
        return connection;
    }

    public static SqliteConnection PrepareWriter(SqliteConnection connection, string path, SqliteStoreOptions options)
    {
        Execute(
            connection,
            "PRAGMA synchronous=FULL; PRAGMA temp_store=MEMORY; PRAGMA cache_size=-16384; PRAGMA trusted_schema=OFF; PRAGMA cell_size_check=ON;"
        );
        VerifyFormat(connection, path);
        var walPages = WalBytes / QueryNumber(connection, "PRAGMA page_size");
        Execute(connection, $"PRAGMA wal_autocheckpoint={walPages}");
        if (options.MaxPages is { } pages)
        {
            Execute(connection, $"PRAGMA max_page_count={pages}");
        }
        return connection;
    }

    public static SqliteConnection PrepareReader(SqliteConnection connection)
    {
        Execute(connection, "PRAGMA query_only=ON; PRAGMA temp_store=MEMORY; PRAGMA trusted_schema=OFF; PRAGMA cell_size_check=ON;");
        return connection;
    }

    public static SqliteCommand CreateCommand(SqliteConnection connection, string sql)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // All SQL texts are in this folder and contain no external values.
        command.CommandText = sql;
#pragma warning restore CA2100
        return command;
    }

    public static long QueryNumber(SqliteConnection connection, string sql)
    {
        using var command = CreateCommand(connection, sql);
        return Convert.ToInt64(command.ExecuteScalar(), CultureInfo.InvariantCulture);
    }

    public static void Execute(SqliteConnection connection, string sql)
    {
        using var command = CreateCommand(connection, sql);
        command.ExecuteNonQuery();
    }

    private static void VerifyFormat(SqliteConnection connection, string path)
    {
        if (QueryNumber(connection, "PRAGMA application_id") != ApplicationId)
        {
            throw new StoreDamagedException(path, "not a store of Strongroom");
        }
        var version = QueryNumber(connection, "PRAGMA user_version");
        if (version != FormatVersion)
        {
            throw new StoreDamagedException(path, $"a store of format {version}, which this program does not know");
        }
    }
}
