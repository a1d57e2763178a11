using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using Strongroom.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// Disk space that is reserved for a database. With it, records can still be replaced when the disk is full, for example to record a login
/// or count a wrong password.
/// Three things make this possible for any number of replacements. Each commit that makes the database grow first reserves its new pages,
/// and some more, in the database's file, so that the WAL can always be copied into it. The WAL has room for such a commit from the
/// beginning. And when space is needed, old history is deleted.
/// </summary>
internal sealed unsafe partial class SqliteRoom(SqliteConnection connection, SqliteFiles files)
{
    /// <summary>Number of pages that are free, or reserved after the end of the database, after each commit that makes it grow.</summary>
    public const int SparePages = 32;

    private const int ChunkBytes = 256 << 10;
    private const long WalBytes = 1 << 20;
    private const long MinFree = 1 << 20;
    private const int SizeHint = 5; // SQLITE_FCNTL_SIZE_HINT
    private const int ChunkSize = 6; // SQLITE_FCNTL_CHUNK_SIZE

    private readonly long _pageSize = SqliteDatabase.QueryNumber(connection, "PRAGMA page_size");
    private readonly DriveInfo _disk = new(Path.GetDirectoryName(files.Database)!);

    /// <summary>Reserves the space. Called once, after the connection has opened its files.</summary>
    public void ReserveInitialSpace()
    {
        var chunk = ChunkBytes;
        CallFileControl(ChunkSize, &chunk);
        try
        {
            using var wal = File.OpenHandle(files.Wal, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            DiskRoom.SetAside(wal, files.Wal, WalBytes);
        }
        catch (IOException)
        {
            // The disk is full. If a killed HSM left a WAL, it already has its space.
        }
    }

    /// <summary>Grows the database file to hold all pages, so that a checkpoint works even on a full disk.
    /// Call it in a transaction, after the last write.</summary>
    /// <param name="grows">Whether records were added or have grown. That needs spare pages and free space.</param>
    /// <exception cref="StoreFullException">There is not enough space.</exception>
    public void ReserveForCommit(bool grows)
    {
        var pages = SqliteDatabase.QueryNumber(connection, "PRAGMA page_count") + (grows ? SparePages : 0);
        var bytes = pages * _pageSize;
        if ((grows && IsFull()) || CallFileControl(SizeHint, &bytes) != 0)
        {
            throw new StoreFullException(files.Database, inner: null);
        }
    }

    public long FreePages => SqliteDatabase.QueryNumber(connection, "PRAGMA freelist_count");

    /// <summary>
    /// Copies the WAL into the database, so that the next commit starts at the beginning of the WAL.
    /// The pragma returns 1 while another connection reads from the WAL. After 50 tries, this gives up.
    /// </summary>
    public void EmptyWal()
    {
        for (var i = 0; i < 50 && SqliteDatabase.QueryNumber(connection, "PRAGMA wal_checkpoint(RESTART)") != 0; i++)
        {
            Thread.Sleep(2);
        }
    }

    /// <summary>The errno of the connection's last I/O error.</summary>
    public int SystemError => sqlite3_system_errno(connection.Handle!.DangerousGetHandle());

    // Some file systems always report a size of 0 and no free space. They don't count as full.
    private bool IsFull() => _disk.AvailableFreeSpace < MinFree && _disk.TotalSize > 0;

    private int CallFileControl(int operation, void* value) => sqlite3_file_control(connection.Handle!.DangerousGetHandle(), "main", operation, value);

    [LibraryImport("e_sqlite3", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int sqlite3_file_control(nint database, string name, int operation, void* value);

    [LibraryImport("e_sqlite3")]
    private static partial int sqlite3_system_errno(nint database);
}
