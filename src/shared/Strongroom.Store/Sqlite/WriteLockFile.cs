using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Strongroom.Files;
using Strongroom.Store.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// The queue of a database's writers. It is a lock file with two byte locks. A writer first locks byte 0 (it is next), and then byte 1 (it
/// has the write lock). So a writer that releases the lock can't take it again before the waiting writers. (SQLite's own busy handler sleeps and
/// tries again. With several writers, some would wait for seconds.)
/// The file also contains a note about the state in which the last writer left the files: size and last write time of the database and its
/// WAL, and a checksum of the WAL's index. If they are different when the lock is taken again, a program that is not an HSM has written to them.
/// </summary>
internal sealed class WriteLockFile : IDisposable
{
    private const long NextWriterByte = 0;
    private const long HolderByte = 1;
    private const long PresenceByte = 2; // shared lock of all processes that have the database open
    private const int NoteLength = TurnHolder.Offset;
    private const int WalOffset = 33;
    private const int IndexOffset = 60; // zero if the last writer had closed the database

    private readonly SqliteFiles _files;
    private readonly SqliteStoreOptions _options;
    private readonly SafeFileHandle _file;
    private readonly FileIdentity _identity;

    // Set when the database is opened, and cleared when it is closed, both under the write lock.
    private WalIndex? _index;

    // Excludes the other threads of this process, because byte locks only exclude other open files.
    private readonly SemaphoreSlim _processLock = new(1);

    // The open file that has the write lock: _file, or the one that waited for it. Changed only under the write lock.
    private SafeFileHandle _lockedFile;

    // Changed only under the write lock.
    private TurnHolder _holder = new(Environment.ProcessId, TurnHolder.StartOf(Environment.ProcessId), 0);

    public WriteLockFile(SqliteFiles files, SqliteStoreOptions options)
    {
        _files = files;
        _options = options;
        _file = File.OpenHandle(files.Lock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        _lockedFile = _file;
        _identity = LinuxFile.Stat(_file).Identity;
        var length = RandomAccess.GetLength(_file);
        if (length < TurnHolder.Offset + TurnHolder.Length)
        {
            // Reserves space for the files' states and the lock's holder, in case the disk becomes full later.
            RandomAccess.Write(_file, new byte[TurnHolder.Offset + TurnHolder.Length - length], length);
        }
    }

    /// <exception cref="StoreBusyException">The lock was not free before the deadline.</exception>
    public async ValueTask TakeAsync(CancellationToken cancel)
    {
        if (!await _processLock.WaitAsync(_options.LockDeadline, cancel))
        {
            throw CreateBusyError();
        }
        try
        {
            _lockedFile = TryTakeWithoutWaiting() ? _file : await WaitInKernelAsync(cancel);
        }
        catch
        {
            _processLock.Release();
            throw;
        }
        RecordHolderOrRelease();
    }

    /// <summary>Takes the write lock only if no thread or process has it or waits for it.</summary>
    public bool TryTake()
    {
        if (!_processLock.Wait(0, CancellationToken.None))
        {
            return false;
        }
        var taken = false;
        try
        {
            taken = TryTakeWithoutWaiting();
        }
        finally
        {
            if (!taken)
            {
                _processLock.Release();
            }
        }
        if (taken)
        {
            _lockedFile = _file;
            RecordHolderOrRelease();
        }
        return taken;
    }

    public void ReleaseLock()
    {
        try
        {
            TurnHolder.Write(_file, default); // Zeros mean that no process has the lock.
        }
        finally
        {
            Unlock();
        }
    }

    /// <summary>Registers this process as one that has the database open. Call it under the write lock.</summary>
    /// <returns>True if no other process has the database open. The caller then skips
    /// <see cref="CheckFilesUnchanged"/>, because a power loss may have changed the files' times.</returns>
    public bool RegisterProcess()
    {
        var alone = RangeLock.TryTake(_file, PresenceByte);
        return RangeLock.TryShare(_file, PresenceByte)
            ? alone
            : throw new StoreException($"{_files.Lock}: another program holds the lock with which HSMs show that they have the store open.");
    }

    /// <summary>Checks that the files are as the last writer left them. Call it under the write lock.</summary>
    /// <exception cref="StoreDamagedException">The files were changed, or the lock file was replaced.</exception>
    public void CheckFilesUnchanged()
    {
        if (LinuxFile.Stat(_files.Lock)?.Identity != _identity)
        {
            throw new StoreDamagedException(_files.Lock, "the lock file was removed or replaced while this process had it open");
        }
        Span<byte> saved = stackalloc byte[NoteLength];
        Span<byte> actual = stackalloc byte[NoteLength];
        if (RandomAccess.Read(_file, saved, 0) != NoteLength || saved[0] != Idle)
        {
            return; // The last writer died with the lock, or there was none yet. So there is nothing to compare.
        }
        WriteFileStates(actual);
        if (!saved[1..WalOffset].SequenceEqual(actual[1..WalOffset]))
        {
            throw WrittenByOtherProgram(_files.Database);
        }
        if (!saved[WalOffset..IndexOffset].SequenceEqual(actual[WalOffset..IndexOffset]))
        {
            throw WrittenByOtherProgram(_files.Wal);
        }
        var hasIndexNote = saved[IndexOffset..].ContainsAnyExcept((byte)0);
        if (_index is not null && hasIndexNote && !saved[IndexOffset..].SequenceEqual(actual[IndexOffset..]))
        {
            throw WrittenByOtherProgram(_files.Shm);
        }
    }

    /// <summary>Adds the WAL index's checksum to the file states that are saved. Call it under the write lock.</summary>
    /// <param name="index">Pass null before closing the connection, to leave the index out again.</param>
    public void TrackWalIndex(WalIndex? index) => _index = index;

    /// <summary>Notes that the files are about to be written. Call it under the write lock.</summary>
    public void MarkWriting() => RandomAccess.Write(_file, [Writing], 0);

    /// <summary>Notes the present state of the files. Call it under the write lock.</summary>
    public void SaveFileStates()
    {
        Span<byte> note = stackalloc byte[NoteLength];
        WriteFileStates(note);
        RandomAccess.Write(_file, note, 0);
    }

    public void Dispose()
    {
        _file.Dispose();
        _processLock.Dispose();
    }

    private const byte Idle = 1;
    private const byte Writing = 2;

    private static StoreDamagedException WrittenByOtherProgram(string path) =>
        new(path, "since the last commit, a program that is not an HSM of this cluster has written to the file");

    private void WriteFileStates(Span<byte> note)
    {
        note.Clear();
        note[0] = Idle;
        WriteSizeAndTime(_files.Database, note[1..]);
        WriteSizeAndTime(_files.Wal, note[WalOffset..]);
        if (_index is not null)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(note[IndexOffset..], _index.Checksum());
        }
    }

    private static void WriteSizeAndTime(string path, Span<byte> note)
    {
        if (LinuxFile.Stat(path) is { } stamp)
        {
            BinaryPrimitives.WriteInt64LittleEndian(note, stamp.Size);
            BinaryPrimitives.WriteInt64LittleEndian(note[8..], stamp.ModifiedSeconds);
            BinaryPrimitives.WriteUInt32LittleEndian(note[16..], stamp.ModifiedNanoseconds);
        }
    }

    private void RecordHolderOrRelease()
    {
        _holder = _holder with { Turn = _holder.Turn + 1 };
        try
        {
            TurnHolder.Write(_file, _holder);
        }
        catch
        {
            Unlock();
            throw;
        }
    }

    private void Unlock()
    {
        if (_lockedFile == _file)
        {
            RangeLock.Release(_file, HolderByte);
        }
        else
        {
            _lockedFile.Dispose(); // this also releases its lock
        }
        _processLock.Release();
    }

    private bool TryTakeWithoutWaiting()
    {
        if (!RangeLock.TryTake(_file, NextWriterByte)) // Another writer is waiting, and comes first.
        {
            return false;
        }
        var taken = RangeLock.TryTake(_file, HolderByte);
        RangeLock.Release(_file, NextWriterByte);
        return taken;
    }

    // Waits on a separate thread, because the kernel's wait can't be cancelled. If the caller gives up, the lock is
    // released as soon as that thread gets it.
    // Each wait uses its own handle, so that an abandoned wait can't release a lock that this process takes later.
    private async Task<SafeFileHandle> WaitInKernelAsync(CancellationToken cancel)
    {
        var file = File.OpenHandle($"/proc/self/fd/{_file.DangerousGetHandle()}", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var waiting = Task.Factory.StartNew(
            () =>
            {
                RangeLock.Take(file, NextWriterByte);
                RangeLock.Take(file, HolderByte);
                RangeLock.Release(file, NextWriterByte);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            await waiting.WaitAsync(_options.LockDeadline, _options.Clock, cancel);
            return file;
        }
        catch (Exception gaveUp)
        {
            _ = waiting.ContinueWith(_ => file.Dispose(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            throw gaveUp is TimeoutException ? CreateBusyError() : gaveUp;
        }
    }

    private StoreBusyException CreateBusyError() =>
        new($"{_files.Lock}: another writer has not ended its turn for {_options.LockDeadline.TotalSeconds:0.#} s; the change was not written.");
}
