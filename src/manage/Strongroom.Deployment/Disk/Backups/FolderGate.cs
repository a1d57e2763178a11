using System.Collections.Concurrent;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>
/// Lets requests to a mounted folder begin only after it has answered. A call to a hanging mount can't be cancelled, and blocks its thread. So all requests
/// of this process wait for the same call.
/// </summary>
internal sealed class FolderGate(Action touch)
{
    private static readonly ConcurrentDictionary<string, FolderGate> Gates = new(StringComparer.Ordinal);

    private readonly Lock _lock = new();
    private Task _runningProbe = Task.CompletedTask;

    public static FolderGate Of(string folder) => Gates.GetOrAdd(Path.TrimEndingDirectorySeparator(folder), path => new(() => Probe(path)));

    /// <summary>Waits until the folder answers. Callers share one probe, which can block its thread.</summary>
    public Task WaitForAnswerAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            if (_runningProbe.IsCompleted)
            {
                _runningProbe = Task.Run(touch, CancellationToken.None);
            }

            return _runningProbe.WaitAsync(cancel);
        }
    }

    // Opens the folder to see whether its mount answers. A stat is not enough, because NFS may answer it from a cache.
    private static void Probe(string folder)
    {
        try
        {
            using var entries = Directory.EnumerateFileSystemEntries(folder).GetEnumerator();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // An error also shows that the mount answers. The caller's own request will get the same error.
        }
    }
}
