using System.Text.Json;

namespace Strongroom.Files;

/// <summary>
/// Decides whether a waiting period is really over. All code that destroys data after some time must use it, so that a wrong wall clock
/// can't cause the loss of data. While the machine runs, its boot clock measures the time, including sleep. The time between two boots is
/// only known from the wall clock, so it is counted gradually. See docs/internals/decisions/0027-time-that-passed.md for the reasons.
/// </summary>
public sealed class PassedTime
{
    private static readonly TimeSpan WriteEvery = TimeSpan.FromMinutes(5);

    private readonly string? _path;
    private readonly TimeProvider _wall;
    private readonly BootClock _boot;
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private TimeRecord _record;
    private TimeRecord? _written;

    /// <param name="path">the file that stores the time; only one process at a time may use it. Null: the time is not stored, as in
    /// tests</param>
    public PassedTime(string? path, TimeProvider wall, BootClock boot)
    {
        ArgumentNullException.ThrowIfNull(wall);
        ArgumentNullException.ThrowIfNull(boot);
        _path = path;
        _wall = wall;
        _boot = boot;
        _written = path is null ? null : Read(path);
        _record = _written ?? CreateFirstRecord();
        Look();
    }

    /// <inheritdoc cref="TimeRecord.IsOver"/>
    public bool IsOver(DateTimeOffset end, TimeSpan wait) => Look().IsOver(end, wait);

    /// <summary>
    /// Reads the clocks. Call it when a waiting period starts, so that the start date is known. Also call it every few minutes, even if
    /// nothing is due, because time between boots is only counted during these calls.
    /// </summary>
    public TimeRecord Look()
    {
        lock (_lock)
        {
            var (uptime, wall) = ReadClocks();
            _record = _record.Look(_boot.BootId, uptime, wall);
            if (_path is not null && IsWriteDue())
            {
                Write(_path);
            }

            return _record;
        }
    }

    /// <summary>Reads the record of another process. Null if it is missing, or this version can't read it.</summary>
    public static TimeRecord? Read(string path)
    {
        try
        {
            var record = File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), TimeJson.Default.TimeRecord) : null;
            return record is { Format: TimeRecord.CurrentFormat, Jumps.Length: > 0 } ? record : null;
        }
        catch (Exception broken) when (broken is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private TimeRecord CreateFirstRecord()
    {
        var uptime = _boot.Now;
        var now = _wall.GetUtcNow();
        var lastWrite = _path is null ? null : FindLastWriteInFolder(_path);
        return TimeRecord.Begin(_boot.BootId, uptime, now, lastWrite ?? _wall.GetUtcNow());
    }

    private bool IsWriteDue() =>
        _written is null || _written.Boot != _record.Boot || _record.Uptime - _written.Uptime >= WriteEvery || _written.Jumps != _record.Jumps;

    // Reads again if the machine has paused between the two readings, which would look like a jump of the wall clock.
    private (TimeSpan Uptime, DateTimeOffset Wall) ReadClocks()
    {
        while (true)
        {
            var uptime = _boot.Now;
            var wall = _wall.GetUtcNow();
            if (_boot.Now - uptime < TimeSpan.FromSeconds(1))
            {
                return (uptime, wall);
            }
        }
    }

    // A failed write is ignored, and the next one replaces it. A restart in between can only make us count too little time.
    private void Write(string path)
    {
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(_record, TimeJson.Default.TimeRecord);
            DurableFile.Replace(path, json, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException) { }

        _written = _record;
    }

    // Returns the last write time in the file's folder. Earlier releases wrote no time record, only other files.
    private static DateTimeOffset? FindLastWriteInFolder(string path)
    {
        var folder = new DirectoryInfo(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return folder.Exists ? folder.EnumerateFileSystemInfos().Max(entry => (DateTimeOffset?)entry.LastWriteTimeUtc) : null;
    }
}
