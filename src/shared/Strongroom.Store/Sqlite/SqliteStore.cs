using Microsoft.Data.Sqlite;
using Strongroom.Files;
using Strongroom.Store.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// A store in one SQLite database, for all HSMs of a host. It uses a WAL and fsyncs every commit (synchronous=FULL). Each process has one
/// connection for writing, and the processes queue for the write lock.
/// No other program may open the database while an HSM has it open. <see cref="WriteLockFile"/> and <see cref="SqliteFiles"/> notice if another
/// program writes to its files or replaces them.
/// </summary>
public sealed class SqliteStore : IStore
{
    private readonly SqliteFiles _files;
    private readonly WriteLockFile _lockFile;
    private readonly SqliteWriter _writer;
    private readonly SqliteReader _reader;
    private readonly SqlitePoller _poller;
    private int _disposed;

    private SqliteStore(SqliteFiles files, WriteLockFile lockFile, SqliteWriter writer, SqliteReader reader, SqlitePoller poller)
    {
        _files = files;
        _lockFile = lockFile;
        _writer = writer;
        _reader = reader;
        _poller = poller;
    }

    /// <exception cref="IOException">Something exists at this path already.</exception>
    public static void Create(string path) => SqliteDatabase.Create(path);

    /// <exception cref="StoreDamagedException">The store does not exist or can't be read.</exception>
    public static async Task<SqliteStore> OpenAsync(string path, SqliteStoreOptions options, CancellationToken cancel)
    {
        var files = new SqliteFiles(Path.GetFullPath(path));
        var fileBeforeOpen = LinuxFile.Stat(files.Database) ?? throw new StoreDamagedException(files.Database, "there is no such file");
        var lockFile = new WriteLockFile(files, options);
        var opened = new Stack<IDisposable>([lockFile]);
        try
        {
            await lockFile.TakeAsync(cancel);
            try
            {
                var isAlone = lockFile.RegisterProcess();
                if (!isAlone)
                {
                    lockFile.CheckFilesUnchanged();
                }
                else if (File.Exists(files.Wal))
                {
                    WriteWalAgain(files.Wal);
                }
                var writer = DisposeOnFailure(new SqliteWriter(Connect(), files, options));
                var reader = DisposeOnFailure(new SqliteReader(Connect(), files));
                var pollReader = DisposeOnFailure(new SqliteReader(Connect(), files));
                var poller = new SqlitePoller(files.Check, lockFile, pollReader, reader.ReadRevision(), options);
                files.RecordIdentities();
                if (LinuxFile.Stat(files.Database)?.Identity != fileBeforeOpen.Identity)
                {
                    throw new StoreDamagedException(files.Database, "the file was replaced while it was being opened");
                }
                lockFile.TrackWalIndex(writer.Index);
                lockFile.SaveFileStates();
                poller.Start();
                return new(files, lockFile, writer, reader, poller);
            }
            finally
            {
                lockFile.ReleaseLock();
            }
        }
        catch (Exception failed)
        {
            while (opened.TryPop(out var part))
            {
                part.Dispose();
            }
            if (SqliteErrors.Translate(failed, files) is { } cause)
            {
                throw cause;
            }
            throw;
        }

        SqliteConnection Connect() => DisposeOnFailure(SqliteDatabase.Connect(files.Database));

        T DisposeOnFailure<T>(T part)
            where T : IDisposable
        {
            opened.Push(part);
            return part;
        }
    }

    // Rewrites a WAL that a killed process left. After a failed fsync, some of its commits may be only in the page cache.
    // SQLite would append new commits behind them. A power loss would then leave a gap, and lose all commits after it.
    private static void WriteWalAgain(string wal)
    {
        try
        {
            DiskSync.WriteAgain(wal);
        }
        catch (SyncFailedException failed)
        {
            throw new StoreException(failed.Message, failed);
        }
        catch (IOException)
        {
            // On a full disk, a copy-on-write file system can't even overwrite a file. The HSM starts anyway.
        }
    }

    // The buffers of a larger page would outlive several garbage collections, and each would copy them.
    public int RecordsPerScanPage => 256;

    public ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel) => ValueTask.FromResult(_reader.Read(request));

    public IStoreWatch Watch(string prefix, Revision after) =>
        new RevisionWatch(after, revision => _reader.ReadChangesAfter(prefix, revision), _poller.WaitForNewerAsync);

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel)
    {
        await _lockFile.TakeAsync(cancel);
        try
        {
            _files.Check();
            _lockFile.CheckFilesUnchanged();
            return new SqliteWriteLock(_files, _lockFile, _writer);
        }
        catch
        {
            _lockFile.ReleaseLock();
            throw;
        }
    }

    public async ValueTask CompactAsync(Revision upTo, CancellationToken cancel)
    {
        await using var writeLock = await TakeWriteLockAsync(cancel);
        ((SqliteWriteLock)writeLock).Write(() => _writer.Compact(upTo));
    }

    /// <summary>Closes under the write lock, because the last process checkpoints the WAL and deletes it.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }
        await _poller.DisposeAsync();
        using (_lockFile)
        using (_writer)
        using (_reader)
        {
            try
            {
                await CloseUnderLockAsync();
            }
            catch (Exception failed) when (failed is IOException or StoreBusyException)
            {
                // All commits are durable. The locks must still be released, because other processes wait for them.
            }
        }
    }

    private async Task CloseUnderLockAsync()
    {
        await _lockFile.TakeAsync(CancellationToken.None);
        try
        {
            _lockFile.MarkWriting();
            _lockFile.TrackWalIndex(index: null);
            _reader.Dispose();
            _writer.Dispose();
            _lockFile.SaveFileStates();
        }
        finally
        {
            _lockFile.ReleaseLock();
        }
    }
}
