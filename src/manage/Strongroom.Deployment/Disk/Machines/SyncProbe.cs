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

    /// <summary>
    /// Returns the time of the write that the last call has begun, and begins the next. If that write still hangs, it returns the time so far. It returns
    /// null at first, and if the write has failed.
    /// </summary>
    public TimeSpan? Next()
    {
        if (_running is { IsCompleted: false })
        {
            return Time.GetElapsedTime(_began);
        }

        var took = _running?.Result;
        _began = Time.GetTimestamp();
        _running = Task.Factory.StartNew(Write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return took;
    }

    private TimeSpan? Write()
    {
        var path = Path.Combine(folder, ".sync-probe");
        try
        {
            if (_file is null)
            {
                _file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.Delete);
                File.Delete(path);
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
