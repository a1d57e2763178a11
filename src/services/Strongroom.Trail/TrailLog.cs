using System.Buffers;
using System.Text;
using Strongroom.Files;

namespace Strongroom.Trail;

/// <summary>Writes the trail. The kernel has an event before the caller gets the answer. So the event survives if this process stops.</summary>
public sealed class TrailLog : IDisposable
{
    private const long AllocationStep = 1 << 20;

    private readonly long _maxPart;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly TrailChain _chain = new();
    private readonly ArrayBufferWriter<byte> _lines = new(4096);
    private FileStream? _file;
    private DateOnly _day;
    private int _partNumber;

    // The position in the part up to which the disk has reserved space, and how many of these bytes are for the events of calls that have begun.
    private long _allocatedUntil;
    private long _reservedForCalls;

    // Written under the lock.
    private volatile bool _isClosed;

    /// <param name="folder">The folder of the log. It is created if it does not exist.</param>
    /// <param name="maxPart">The size in bytes after which the next part begins.</param>
    /// <exception cref="IOException">The folder can't be used.</exception>
    public TrailLog(string folder, long maxPart, TimeProvider time)
    {
        Folder = folder;
        _maxPart = maxPart;
        _time = time;
        Limits = new(time);
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        while (TrailPart.ListIn(folder) is [.., var newest])
        {
            _day = newest.Day;
            _partNumber = newest.Number;

            // Only finished parts are compressed or thinned. If the newest part is, its successor is missing.
            // Don't resume it then: the chain must show the loss.
            if (newest.Form != PartForm.Plain || TryResumePart(newest.File))
            {
                return;
            }

            // This part lacks its first line, because of a full disk or a crash. It would break the chain.
            File.Delete(newest.File);
        }
    }

    public string Folder { get; }

    /// <summary>Whether the log refuses new events. See <see cref="TrailClosure"/>.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The name of the event with which a closed log ends, or null.</summary>
    internal string? Boundary { get; private set; }

    internal EventLimits Limits { get; }

    /// <summary>Continues in a new part, because the present one was deleted or cut.</summary>
    public void BeginPart()
    {
        lock (_lock)
        {
            Directory.CreateDirectory(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            OpenNextPart(DateOnly.FromDateTime(_time.GetUtcNow().UtcDateTime));
        }
    }

    /// <summary>Whether this is the log's current part.</summary>
    internal bool IsWriting(TrailPart part)
    {
        lock (_lock)
        {
            return (_day, _partNumber) == (part.Day, part.Number);
        }
    }

    /// <summary>Whether somebody has deleted the file that gets the next events.</summary>
    public bool IsDeleted
    {
        get
        {
            lock (_lock)
            {
                return _file is not null && !File.Exists(_file.Name);
            }
        }
    }

    public bool IsDiskFull
    {
        get
        {
            try
            {
                return DiskRoom.IsFull(Folder);
            }
            catch (Exception missing) when (missing is IOException or UnauthorizedAccessException or ArgumentException)
            {
                return false;
            }
        }
    }

    /// <summary>Appends one event, within the <see cref="EventLimits"/>.</summary>
    /// <exception cref="IOException">There is no space, or the file is gone. Then the call must fail.</exception>
    public void Append(ReadOnlySpan<byte> json)
    {
        var limited = Limits.Apply(json);
        if (!limited.IsEmpty)
        {
            Append(limited, [limited.Length]);
        }
    }

    /// <summary>Appends all of the events, or none of them. No limit is applied.</summary>
    /// <param name="json">The events: JSON objects without anything between them.</param>
    /// <param name="lengths">The length of each object in bytes.</param>
    /// <exception cref="IOException">There is no space, or the file is gone. Then the calls must fail.</exception>
    public void Append(ReadOnlySpan<byte> json, ReadOnlySpan<int> lengths)
    {
        lock (_lock)
        {
            RequireOpen();
            OpenNextPartIfDue();
            if (_reservedForCalls > 0)
            {
                AllocateDiskSpace(json.Length + (lengths.Length * TrailChain.AddedLength) + _reservedForCalls);
            }

            Write(json, lengths);
        }
    }

    /// <summary>Reserves space for the event of a call that will change something. So a call whose event can't be written changes nothing.</summary>
    /// <param name="length">The maximum length of the event in bytes.</param>
    /// <exception cref="IOException">There is no space, or the file can't be created. Then the call must not begin.</exception>
    public TrailPlace Reserve(int length)
    {
        lock (_lock)
        {
            RequireOpen();
            OpenNextPartIfDue();
            var bytes = length + TrailChain.AddedLength;
            AllocateDiskSpace(bytes + _reservedForCalls);
            _reservedForCalls += bytes;
            return new TrailPlace(this, bytes);
        }
    }

    internal void AppendReserved(TrailPlace place, ReadOnlySpan<byte> json)
    {
        lock (_lock)
        {
            try
            {
                OpenNextPartIfDue();
            }
            catch (Exception failed) when (_file is not null && failed is IOException or UnauthorizedAccessException)
            {
                // The next part can't be created, but the reserved space is in this part.
            }

            Write(json, [json.Length]);
            Release(place);
        }
    }

    /// <summary>Releases the rest of the space that was reserved for an event.</summary>
    internal void Release(TrailPlace place)
    {
        lock (_lock)
        {
            _reservedForCalls -= place.EndReservation();
        }
    }

    public void Sync()
    {
        string? path;
        lock (_lock)
        {
            path = _file?.Name;
        }

        // Sync through a second handle, outside the lock, so that calls need not wait for the disk.
        if (path is not null && File.Exists(path))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            DiskSync.File(file, path);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_file is not null)
            {
                DiskSync.File(_file.SafeFileHandle, _file.Name);
                _file.Dispose();
            }
        }
    }

    internal void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    internal void Reopen()
    {
        lock (_lock)
        {
            _isClosed = false;
            Boundary = null;
        }
    }

    /// <summary>Appends an event to a closed log. Does nothing while running calls still have reserved space.</summary>
    internal void TryAppendBoundary(string name, ReadOnlySpan<byte> json)
    {
        lock (_lock)
        {
            if (_reservedForCalls == 0)
            {
                OpenNextPartIfDue();
                Write(json, [json.Length]);
                Boundary = name;
            }
        }
    }

    private void RequireOpen()
    {
        if (_isClosed)
        {
            throw new IOException("This machine is being removed from its cluster. Use another machine.");
        }
    }

    // Appends the events as chained lines. On failure, it restores the file and the chain. Needs the lock.
    private void Write(ReadOnlySpan<byte> json, ReadOnlySpan<int> lengths)
    {
        Span<byte> hashBefore = stackalloc byte[_chain.Value.Length];
        _chain.Value.CopyTo(hashBefore);
        var end = _file!.Position;
        _lines.ResetWrittenCount();
        foreach (var length in lengths)
        {
            // The chain's hash is inserted before the closing brace.
            _chain.WriteNext(json[..(length - 1)], _lines);
            json = json[length..];
        }

        try
        {
            _file.Write(_lines.WrittenSpan);
        }
        catch
        {
            // Some of the lines may be in the file. Removing them also releases the space that is reserved after them.
            hashBefore.CopyTo(_chain.Value);
            _file.SetLength(end);
            _allocatedUntil = 0;
            throw;
        }
    }

    // Ensures that the disk has space for this many bytes after the newest line.
    private void AllocateDiskSpace(long bytes)
    {
        var end = _file!.Position + bytes;
        if (end <= _allocatedUntil)
        {
            return;
        }

        try
        {
            DiskRoom.SetAside(_file.SafeFileHandle, _file.Name, end + AllocationStep);
            _allocatedUntil = end + AllocationStep;
        }
        catch (IOException)
        {
            DiskRoom.SetAside(_file.SafeFileHandle, _file.Name, end); // No room for a whole step: take the minimum.
            _allocatedUntil = end;
        }
    }

    private void OpenNextPartIfDue()
    {
        var today = DateOnly.FromDateTime(_time.GetUtcNow().UtcDateTime);
        if (_file is null || today > _day || _file.Position >= _maxPart)
        {
            OpenNextPart(today);
        }
    }

    // Begins the next part. If the clock was set back, the part keeps the later day, because parts are ordered by name.
    private void OpenNextPart(DateOnly today)
    {
        var (day, number) = today > _day ? (today, 1) : (_day, _partNumber + 1);
        var path = new TrailPart(Folder, day, number, PartForm.Plain).File;
        var file = OpenAtEnd(path);
        try
        {
            if (file.Length == 0)
            {
                file.Write(TrailLines.CreateContinuation(Encoding.ASCII.GetBytes(_chain.Last)));
            }

            if (_reservedForCalls > 0)
            {
                DiskRoom.SetAside(file.SafeFileHandle, path, file.Position + _reservedForCalls);
            }
        }
        catch
        {
            // The next call tries again.
            file.Dispose();
            File.Delete(path);
            throw;
        }

        _file?.Dispose();
        _file = file;
        _day = day;
        _partNumber = number;
        _allocatedUntil = file.Position + _reservedForCalls;
    }

    // Reopens the newest part, and drops an incomplete last line, whose call was never answered.
    // Returns false if the part has no complete line.
    private bool TryResumePart(string path)
    {
        var file = OpenAtEnd(path);
        var (line, end) = ReadLastLine(file);
        if (end == 0)
        {
            file.Dispose();
            return false;
        }

        file.SetLength(end);
        file.Seek(end, SeekOrigin.Begin);
        if (TrailLines.ChainValueOf(line) is { IsEmpty: false } value)
        {
            _chain.ContinueFrom(value);
        }

        Boundary = TrailClosure.BoundaryOf(TrailLines.Decode(line));
        _isClosed = Boundary is not null;
        _file = file;
        return true;
    }

    // Returns the last complete line, and the position of its end. It searches from the end, because a part can be large.
    private static (byte[] Line, long End) ReadLastLine(FileStream file)
    {
        var size = 64 * 1024L;
        while (true)
        {
            var tail = new byte[Math.Min(size, file.Length)];
            var start = file.Length - tail.Length;
            file.Seek(start, SeekOrigin.Begin);
            file.ReadExactly(tail);
            var lastFeed = tail.AsSpan().LastIndexOf((byte)'\n');
            var previousFeed = lastFeed < 0 ? -1 : tail.AsSpan(0, lastFeed).LastIndexOf((byte)'\n');
            if (previousFeed >= 0 || start == 0)
            {
                return lastFeed < 0 ? ([], 0) : (tail[(previousFeed + 1)..lastFeed], start + lastFeed + 1);
            }

            size *= 4;
        }
    }

    internal static FileStream OpenAtEnd(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
            UnixCreateMode = SharedFolder.ModeOf(path, UnixFileMode.UserRead | UnixFileMode.UserWrite),
        };
        var file = new FileStream(path, options);
        file.Seek(0, SeekOrigin.End);
        return file;
    }
}
