using System.IO.Compression;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

// The folder of the log's segments. Creates the next segment, compresses and deletes finished ones, and counts the used space.
internal sealed class SegmentDirectory : IDisposable
{
    private readonly AuditOptions _options;
    private readonly FileStream _lock;
    private readonly Lock _closedLock = new(); // guards the next two fields; never held while files are read or written
    private readonly SortedDictionary<uint, Closed> _closed = [];
    private long _closedBytes;

    public SegmentDirectory(AuditOptions options)
    {
        _options = options;
#pragma warning disable CA1416 // The HSM runs only on Linux. The mode of the folder protects the log from other users.
        Directory.CreateDirectory(options.Directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
#pragma warning restore CA1416
        try
        {
            // Two writers would fork the chain.
            string path = Path.Combine(options.Directory, "lock");
            _lock = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e)
        {
            throw new AuditFailedException($"{options.Directory}: another process is writing this audit log ({e.Message})", e);
        }
    }

    private sealed record Closed(SegmentFile File, long Bytes)
    {
        /// <summary>The time of its newest event. It is read from the file when it is first needed.</summary>
        public DateTimeOffset? Newest { get; set; }

        /// <summary>It is read from the file when it is first needed.</summary>
        public double? ShareOfChanges { get; set; }
    }

    /// <summary>Size of all finished segments, in bytes.</summary>
    public long ClosedBytes
    {
        get
        {
            lock (_closedLock)
            {
                return _closedBytes;
            }
        }
    }

    /// <summary>Reads the segments of the previous run. All of them are finished.</summary>
    public void AddExistingSegments()
    {
        foreach (var leftover in Directory.EnumerateFiles(_options.Directory, "*.tmp"))
        {
            File.Delete(leftover);
        }

        foreach (var file in LogFiles.Segments(_options.Directory))
        {
            AddFinishedSegment(file.Number);
        }
    }

    /// <summary>Rewrites the two newest segments, because a failed fsync may have left them only in memory.</summary>
    public void WriteNewestAgain()
    {
        foreach (var segment in LogFiles.Segments(_options.Directory).Where(file => !file.Compressed).TakeLast(2))
        {
            try
            {
                DiskSync.WriteAgain(segment.Path);
            }
            catch (IOException e) when (e is not SyncFailedException)
            {
                // On a full disk, a copy-on-write file system can't rewrite a file.
                _options.Notice($"audit: {e.Message}");
            }
        }
    }

    /// <summary>Stops counting the space of finished segments that an administrator has moved away.</summary>
    public void ForgetMovedSegments()
    {
        foreach (var moved in ListClosed().Where(closed => !File.Exists(closed.File.Path)))
        {
            Forget(moved);
        }
    }

    /// <summary>Counts a finished segment as used space, or updates its size after compression.</summary>
    public void AddFinishedSegment(uint number)
    {
        var compressed = !File.Exists(PathOf(number, compressed: false));
        var file = new SegmentFile(number, PathOf(number, compressed), compressed);
        var bytes = new FileInfo(file.Path).Length;
        lock (_closedLock)
        {
            var oldEntry = _closed.GetValueOrDefault(number);
            _closedBytes += bytes - (oldEntry?.Bytes ?? 0);
            _closed[number] = new Closed(file, bytes) { Newest = oldEntry?.Newest, ShareOfChanges = oldEntry?.ShareOfChanges };
        }
    }

    /// <summary>Whether the log's capacity leaves no space for another segment. The free space of the disk does not count here.</summary>
    /// <param name="bytesInUse">Number of bytes that the open segment may still use.</param>
    public bool IsAtLimit(long bytesInUse) => IsTooSmall(RoomForNext(bytesInUse));

    /// <summary>Creates the file of a segment and reserves its space on the disk.</summary>
    /// <param name="bytesInUse">Number of bytes that the open segment may still use.</param>
    /// <param name="isFirst">True at the HSM's start. Even a full log then gets a small segment, so that admins
    /// can log in and free space. No key can be used until they do.</param>
    /// <returns>Null if there is no space, in the log or on the disk.</returns>
    public LogSegment? TryCreateSegment(uint number, long bytesInUse, bool isFirst = false)
    {
        var room = RoomForNext(bytesInUse);
        if (IsTooSmall(room))
        {
            if (!isFirst)
            {
                return null;
            }

            room = LogSegment.ReserveBytesOf(_options.SegmentBytes);
        }

        var path = PathOf(number, compressed: false);
        try
        {
            File.Delete(path);
            var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            try
            {
                DiskRoom.SetAside(file, path, room);
                DiskSync.Directory(_options.Directory);
                return new LogSegment(number, path, file, room);
            }
            catch
            {
                file.Dispose();
                throw;
            }
        }
        catch (IOException e) when (e is not SyncFailedException)
        {
            File.Delete(path);
            _options.Notice($"audit: no space for the next segment of the log: {e.Message}");
            return null;
        }
    }

    /// <summary>Compresses the oldest finished segment that is uncompressed. False if there is none.</summary>
    public bool TryCompressOldest()
    {
        if (ListClosed().FirstOrDefault(closed => !closed.File.Compressed) is not { } oldest)
        {
            return false;
        }

        var target = PathOf(oldest.File.Number, compressed: true);
        var temporary = target + ".tmp";
        using (var from = new FileStream(oldest.File.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete))
        using (var to = new FileStream(temporary, FileMode.Create, FileAccess.Write))
        {
            using (var gzip = new GZipStream(to, CompressionLevel.Fastest, leaveOpen: true))
            {
                from.CopyTo(gzip);
            }

            to.Flush();
            DiskSync.File(to.SafeFileHandle, temporary);
        }

        File.Move(temporary, target, overwrite: true);
        DiskSync.Directory(_options.Directory);
        File.Delete(oldest.File.Path);
        AddFinishedSegment(oldest.File.Number); // Counts its new size.
        return true;
    }

    /// <summary>Returns the record for deleting the leading segments whose events are all too old, or null.</summary>
    public CutRecord? PlanCutOfExpired(Predicate<DateTimeOffset> isOld, DateTimeOffset now)
    {
        Closed? lastExpired = null;
        foreach (var closed in ListClosed())
        {
            closed.Newest ??= ReadNewestTime(closed.File);
            if (!isOld(closed.Newest.Value))
            {
                break;
            }

            lastExpired = closed;
        }

        return lastExpired is not null && ReadNextOpening(lastExpired.File.Number) is { } next
            ? new CutRecord(lastExpired.File.Number, next.FirstSequence - 1, next.Before, now, "older than the configured retention")
            : null;
    }

    /// <summary>Returns the record for deleting the oldest segments that free this many bytes, or null.</summary>
    /// <remarks>The cut never goes beyond the given event or segment.</remarks>
    public CutRecord? PlanCutOfOldest(long bytesToFree, ulong lastEvent, uint lastSegment, DateTimeOffset now)
    {
        CutRecord? cut = null;
        foreach (var closed in ListClosed().TakeWhile(segment => segment.File.Number <= lastSegment))
        {
            if (bytesToFree <= 0 || ReadNextOpening(closed.File.Number) is not { } next)
            {
                break;
            }

            var lastOfSegment = next.FirstSequence - 1;
            if (lastOfSegment > lastEvent)
            {
                break;
            }

            cut = new CutRecord(closed.File.Number, lastOfSegment, next.Before, now, "newer events needed the space");
            bytesToFree -= closed.Bytes;
        }

        return cut;
    }

    /// <summary>Whether a segment has mostly uses, so that its deletion frees space.</summary>
    /// <remarks>The changes before it must be logged again first. That is too much work if they take half of the capacity.</remarks>
    public bool HasUsesToDelete()
    {
        double bytesOfChanges = 0;
        foreach (var closed in ListClosed().TakeWhile(_ => bytesOfChanges <= _options.Capacity / 2))
        {
            closed.ShareOfChanges ??= KeptChanges.ReadShareOfChanges(closed.File);
            if (closed.ShareOfChanges <= 0.5)
            {
                return true;
            }

            bytesOfChanges += closed.Bytes * closed.ShareOfChanges.Value;
        }

        return false;
    }

    /// <summary>Deletes the finished segments up to a number.</summary>
    public void DeleteThrough(uint through)
    {
        foreach (var closed in ListClosed().Where(c => c.File.Number <= through))
        {
            File.Delete(PathOf(closed.File.Number, compressed: false));
            File.Delete(PathOf(closed.File.Number, compressed: true));
            Forget(closed);
        }

        DiskSync.Directory(_options.Directory);
    }

    public void Dispose() => _lock.Dispose();

    private long RoomForNext(long bytesInUse) => Math.Min(_options.SegmentBytes, _options.Capacity - ClosedBytes - bytesInUse);

    private bool IsTooSmall(long room)
    {
        const int MinReserves = 4;
        return room < Math.Min(_options.SegmentBytes, MinReserves * LogSegment.ReserveBytesOf(_options.SegmentBytes));
    }

    private Closed[] ListClosed()
    {
        lock (_closedLock)
        {
            return [.. _closed.Values];
        }
    }

    private void Forget(Closed closed)
    {
        lock (_closedLock)
        {
            _closedBytes -= closed.Bytes;
            _closed.Remove(closed.File.Number);
        }
    }

    private string PathOf(uint number, bool compressed) => Path.Combine(_options.Directory, LogFiles.NameOf(number, compressed));

    private OpeningRecord? ReadNextOpening(uint number)
    {
        foreach (var compressed in (ReadOnlySpan<bool>)[false, true])
        {
            if (File.Exists(PathOf(number + 1, compressed)))
            {
                using var reader = SegmentReader.Open(PathOf(number + 1, compressed));
                return reader.Next() == SegmentStep.Record ? RecordReader.Read(reader.Record) as OpeningRecord : null;
            }
        }

        return null;
    }

    private static DateTimeOffset ReadNewestTime(SegmentFile file)
    {
        using var reader = SegmentReader.Open(file.Path);
        var newest = DateTimeOffset.MinValue;
        while (reader.Next() == SegmentStep.Record)
        {
            newest = RecordReader.KindOf(reader.Record) switch
            {
                RecordKind.Event => ((EventRecord)RecordReader.Read(reader.Record)).Time,
                RecordKind.Closing => ((ClosingRecord)RecordReader.Read(reader.Record)).Time,
                _ => newest,
            };
        }

        return newest;
    }
}
