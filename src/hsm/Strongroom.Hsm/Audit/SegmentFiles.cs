using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

// The files that are open for writing: the open segment, the next one, and finished ones that are not fsynced yet. Guarded by the lock of
// the log's writer, except for creating the next segment, which may have to wait for the disk.
internal sealed class SegmentFiles : IDisposable
{
    private readonly SegmentDirectory _directory;
    private readonly LogDamage _damage;
    private readonly List<LogSegment> _retired = [];

    // Guards creating the next segment and switching to it; take it after the lock of the log's writer, or without that lock.
    private readonly Lock _nextSegmentLock = new();
    private volatile LogSegment? _next;
    private volatile string? _failure;

    /// <exception cref="AuditFailedException">There is no space.</exception>
    public SegmentFiles(string path, SegmentDirectory directory, LogDamage damage, uint first)
    {
        _directory = directory;
        _damage = damage;
        Current = directory.TryCreateSegment(first, bytesInUse: 0, isFirst: true)
            ?? throw new AuditFailedException($"{path}: there is no space for the audit log") { LacksRoom = true };
        _next = directory.TryCreateSegment(first + 1, Current.Room);
    }

    public LogSegment Current { get; private set; }

    /// <summary>Number of bytes that were written to the open segment.</summary>
    public long Position { get; private set; }

    /// <summary>Number of write(2) calls.</summary>
    public long Writes { get; private set; }

    public bool HasNext => _next is not null;

    /// <summary>Why the last write failed, or null. It may be read without the lock.</summary>
    public string? Failure => _failure;

    /// <summary>Finished segments that are not fsynced yet.</summary>
    public LogSegment[] Retired => [.. _retired];

    /// <exception cref="AuditFailedException">The bytes were not written. The next attempt writes them to the same place.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        _damage.ThrowIfFound();

        // Check for truncation first. A write would restore the file's length, and hide that records are missing.
        if (Current.IsTruncated(Position) && Current.FindDamage(Position) is { } damage)
        {
            _damage.Report(damage);
            throw new AuditFailedException(damage);
        }

        try
        {
            RandomAccess.Write(Current.File, bytes, Position);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failure = e.Message;
            throw new AuditFailedException($"the audit log can't be written: {e.Message}", e);
        }

        _failure = null;
        Position += bytes.Length;
        Writes++;
    }

    /// <summary>Creates the next segment if needed, and returns whether it exists. Does not block writes.</summary>
    /// <param name="bytesInUse">The final size of the open segment. Null: all the space that it has reserved.</param>
    public bool PrepareNext(long? bytesInUse = null)
    {
        try
        {
            lock (_nextSegmentLock)
            {
                _next ??= _directory.TryCreateSegment(Current.Number + 1, bytesInUse ?? Current.Room);
                return HasNext;
            }
        }
        catch (SyncFailedException e)
        {
            _damage.Report(e.Message);
            throw new AuditFailedException(e.Message, e);
        }
    }

    /// <summary>Switches to the next segment, which must have been prepared.</summary>
    public void SwitchToNext()
    {
        _retired.Add(Current);
        _directory.AddFinishedSegment(Current.Number);
        lock (_nextSegmentLock)
        {
            Current = _next!;
            _next = null;
            Position = 0;
        }
    }

    /// <summary>Closes finished segments that are fsynced now.</summary>
    public void Close(LogSegment[] synced)
    {
        foreach (var segment in synced)
        {
            segment.File.Dispose();
            _retired.Remove(segment);
        }
    }

    /// <summary>Closes the open segment, and deletes the next one.</summary>
    public void Dispose()
    {
        Current.File.Dispose();
        if (_next is not null)
        {
            _next.File.Dispose();
            File.Delete(_next.Path);
        }
    }
}
