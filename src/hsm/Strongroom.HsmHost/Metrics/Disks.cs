using Strongroom.Files;

namespace Strongroom.HsmHost.Metrics;

/// <summary>
/// Checks whether the disks of an HSM are full. Anybody can request this, so the disks are checked at most every few seconds. A disk that
/// does not answer delays the caller only for a short time.
/// </summary>
/// <param name="disks">The name of each disk in the metrics, and a directory on it.</param>
internal sealed class Disks(TimeProvider clock, params (string Name, string Path)[] disks)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<string[]> _asked = Task.FromResult<string[]>([]); // Guarded by _lock, like the next two fields.
    private string[] _known = [];
    private long? _when;

    /// <summary>The name and the directory of each disk.</summary>
    public IReadOnlyList<(string Name, string Path)> All => disks;

    /// <summary>Returns the names of the disks that are full.</summary>
    public IReadOnlyList<string> Full()
    {
        Task<string[]> asked;
        lock (_lock)
        {
            if (_asked.IsCompletedSuccessfully && (_when is not { } when || clock.GetElapsedTime(when) > Fresh))
            {
                _when = clock.GetTimestamp();
                _asked = Task.Run(Ask);
            }

            asked = _asked;
        }

        var isThere = asked.Wait(MaxWait);
        lock (_lock)
        {
            return isThere ? _known = asked.Result : _known;
        }
    }

    private string[] Ask() => [.. disks.Where(disk => IsFull(disk.Path)).Select(disk => disk.Name)];

    private static bool IsFull(string path)
    {
        try
        {
            return DiskRoom.IsFull(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false; // The metric for the free bytes of this disk is also missing then.
        }
    }
}
