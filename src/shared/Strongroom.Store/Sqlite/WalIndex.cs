using System.Numerics;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// The index of the WAL. It is in shared memory (the file -shm; sqlite.org/walformat.html 2). SQLite trusts it without a check. If somebody
/// changes a page number there, a writer takes an old page for the newest, and the next commit loses acknowledged changes. Only writers
/// change the index, except for the marks of readers. So under the write lock its checksum must be the one that the last writer noted.
/// We read the index where SQLite has mapped it. If we opened the file ourselves, closing it would release SQLite's locks on it (fcntl(2)).
/// </summary>
internal sealed unsafe partial class WalIndex
{
    private const int FilePointer = 7; // SQLITE_FCNTL_FILE_POINTER
    private const int ShmMap = 13; // index of xShmMap in sqlite3_io_methods
    private const int RegionSize = 32768;
    private const int ReadMarksOffset = 100; // aReadMark and the bytes that are only locked, never written
    private const int AfterReadMarks = 128;

    private readonly nint _file;
    private readonly delegate* unmanaged<nint, int, int, int, byte**, int> _mapRegion;

    /// <param name="connection">Must stay open as long as this object is used.</param>
    /// <exception cref="StoreException">SQLite does not return the address of its file.</exception>
    public WalIndex(SqliteConnection connection)
    {
        if (sqlite3_file_control(connection.Handle!.DangerousGetHandle(), "main", FilePointer, out _file) != 0)
        {
            throw new StoreException("SQLite does not return its file (sqlite3_file_control)");
        }
        var ioMethods = *(nint**)_file; // A sqlite3_file begins with a pointer to its table of functions.
        _mapRegion = (delegate* unmanaged<nint, int, int, int, byte**, int>)ioMethods[ShmMap];
    }

    /// <summary>Returns the CRC-32C of the index without the marks of readers. Call it under the write lock.</summary>
    public uint Checksum()
    {
        var sum = uint.MaxValue;
        byte* region;
        for (var number = 0; _mapRegion(_file, number, RegionSize, 0, &region) == 0 && region != null; number++)
        {
            var start = 0;
            if (number == 0) // Only the first region has the marks of readers.
            {
                sum = AddToChecksum(sum, region, ReadMarksOffset);
                start = AfterReadMarks;
            }
            sum = AddToChecksum(sum, region + start, RegionSize - start);
        }
        return sum;
    }

    // Adds 8 bytes at a time, and then the last 4 if they remain. The length must be a multiple of 4.
    private static uint AddToChecksum(uint sum, byte* bytes, int length)
    {
        var words = MemoryMarshal.Cast<byte, uint>(new ReadOnlySpan<byte>(bytes, length));
        foreach (var pair in MemoryMarshal.Cast<uint, ulong>(words))
        {
            sum = BitOperations.Crc32C(sum, pair);
        }
        return words.Length % 2 == 0 ? sum : BitOperations.Crc32C(sum, words[^1]);
    }

    [LibraryImport("e_sqlite3", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int sqlite3_file_control(nint database, string name, int operation, out nint file);
}
