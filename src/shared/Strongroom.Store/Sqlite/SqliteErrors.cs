using Microsoft.Data.Sqlite;
using Strongroom.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>Converts result codes (sqlite.org/rescode.html) to exceptions that name the cause and the file.</summary>
internal static class SqliteErrors
{
    private const int IoError = 10; // SQLITE_IOERR
    private const int FailedSync = 1034; // SQLITE_IOERR_FSYNC
    private const int FailedDirectorySync = 1290; // SQLITE_IOERR_DIR_FSYNC

    /// <summary>Returns the store's exception for a failed read or write; null if SQLite did not cause the failure.</summary>
    /// <param name="systemError">The errno of an I/O error (sqlite3_system_errno); 0 if it is unknown. SQLite reports a full disk as
    /// SQLITE_FULL, but an exceeded quota as an I/O error.</param>
    public static StoreException? Translate(Exception failed, SqliteFiles files, int systemError = 0) =>
        failed switch
        {
            SqliteException { SqliteErrorCode: IoError, SqliteExtendedErrorCode: not (FailedSync or FailedDirectorySync) } error
                when DiskRoom.IsMissing(systemError) => new StoreFullException(files.Database, error),
            SqliteException error => Translate(error, files),

            // SQLite stores the type of a value in each row (sqlite.org/fileformat2.html 2.1). So damage can change a number into a text or
            // NULL, and SQLite does not notice it.
            FormatException or InvalidCastException or OverflowException => WrongColumnType(failed, files),
            InvalidOperationException when failed.Message.Contains("NULL", StringComparison.Ordinal) => WrongColumnType(failed, files),
            _ => null,
        };

    private static StoreDamagedException WrongColumnType(Exception failed, SqliteFiles files) =>
        new(files.Database, $"a column has a value of the wrong type ({failed.Message.Trim()})", failed);

    private static StoreException Translate(SqliteException error, SqliteFiles files) =>
        (error.SqliteErrorCode, error.SqliteExtendedErrorCode) switch
        {
            // SQLITE_FULL, or SQLITE_IOERR_SHMSIZE if the shared-memory file could not grow.
            (13, _) or (_, 4874) => new StoreFullException(files.Database, error),
            (_, FailedSync or FailedDirectorySync) => new StoreException(
                $"{files.Database}: an fsync of the database or its WAL failed; changes since the last successful fsync may be lost",
                error
            ),
            // SQLITE_BUSY, SQLITE_LOCKED.
            (5 or 6, _) => new StoreBusyException($"{files.Database} is locked by a program that is not an HSM of this cluster ({error.Message})"),
            // SQLITE_READONLY_DBMOVED.
            (_, 1032) => new StoreDamagedException(files.Database, "the file was renamed or removed while this process had it open", error),
            // SQLITE_CORRUPT, SQLITE_NOTADB.
            (11 or 26, _) => new StoreDamagedException(files.Database, $"not a valid SQLite database ({error.Message})", error),
            (_, 522) => new StoreDamagedException(files.Database, "the file is shorter than its header states", error), // SQLITE_IOERR_SHORT_READ
            (14, _) => new StoreDamagedException(files.Database, "the file, or its WAL, can't be opened", error), // SQLITE_CANTOPEN
            (1, _) when error.Message.Contains("no such table", StringComparison.Ordinal) => new StoreDamagedException(
                files.Database,
                $"a table is missing ({error.Message})",
                error
            ),
            _ => new StoreException($"{files.Database}: {error.Message} (SQLite {error.SqliteExtendedErrorCode})", error),
        };
}
