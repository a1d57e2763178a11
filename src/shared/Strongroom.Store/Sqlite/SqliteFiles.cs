using Strongroom.Store.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// The files of one database, with their identities when it was opened. If a file is renamed while it is open, a process would continue to
/// write to the renamed file, and those commits would be lost.
/// </summary>
internal sealed class SqliteFiles(string database)
{
    private FileStamp[] _opened = [];

    public string Database { get; } = database;

    public string Wal => Database + "-wal";

    /// <summary>The file of the writers' queue; see <see cref="WriteLockFile"/>.</summary>
    public string Lock => Database + "-lock";

    /// <summary>The index of the WAL. All processes that have the database open map it into memory.</summary>
    public string Shm => Database + "-shm";

    private string[] Watched => [Database, Wal, Shm];

    /// <summary>Remembers the identities of the files. The connection must have opened all of them before.</summary>
    public void RecordIdentities() => _opened = [.. Watched.Select(path => LinuxFile.Stat(path) ?? throw CreateMissingError(path))];

    /// <summary>Checks that no file was replaced, and that the shared memory was not truncated.
    /// Reading after its end would kill the process (SIGBUS).</summary>
    /// <exception cref="StoreDamagedException">A file is missing or was replaced. The message names it.</exception>
    public void Check()
    {
        for (var i = 0; i < _opened.Length; i++)
        {
            var path = Watched[i];
            var current = LinuxFile.Stat(path) ?? throw CreateMissingError(path);
            if (current.Identity != _opened[i].Identity)
            {
                throw new StoreDamagedException(path, "the file was replaced while this process had it open");
            }
            if (path == Shm && current.Size < _opened[i].Size)
            {
                throw new StoreDamagedException(path, "the file was truncated while this process had it open");
            }
        }
    }

    private static StoreDamagedException CreateMissingError(string path) => new(path, "the file was removed or renamed while this process had it open");
}
