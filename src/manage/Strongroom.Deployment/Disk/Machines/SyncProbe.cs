using Microsoft.Win32.SafeHandles;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>Times one small durable write in a folder. Only one thread may call it.</summary>
internal sealed class SyncProbe(string folder)
{
    private static readonly TimeProvider Time = TimeProvider.System;

    // The file has no name, so nothing else finds it. It is open until the process ends.
    private SafeFileHandle? _file;
    private Task<TimeSpan?>? _running;
    private long _began;

    /// <summary>Returns how long the previous call's write took, and begins the next write.</summary>
    /// <remarks>If the previous write still hangs, returns its duration so far and begins no new one.</remarks>
    /// <returns>Null on the first call, or if the write failed.</returns>
    public TimeSpan? CollectAndRestart()
    {
        if (_running is { IsCompleted: false })
        {
            return Time.GetElapsedTime(_began);
        }

        var previousDuration = _running?.Result;
        _began = Time.GetTimestamp();
        _running = Task.Factory.StartNew(MeasureSync, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return previousDuration;
    }

    private TimeSpan? MeasureSync()
    {
        var path = Path.Combine(folder, ".sync-probe");
        try
        {
            if (_file is null)
            {
                _file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.Delete);
                File.Delete(path); // The handle stays usable, and no file is left behind.
            }

            RandomAccess.Write(_file, [0], 0);
            var began = Time.GetTimestamp();
            DiskSync.Data(_file, path);
            return Time.GetElapsedTime(began);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return null; // Other findings name a full or read-only disk.
        }
    }
}
