using Strongroom.Files;

namespace Strongroom.HsmHost.Metrics;

/// <summary>
/// Checks whether the disks of an HSM are full. Anybody can request this, so the disks are checked at most every few seconds. A disk that
/// does not answer delays the caller only for a short time.
/// </summary>
/// <param name="disks">The name of each disk in the metrics, and a directory on it.</param>
internal sealed class Disks(TimeProvider clock, params (string Name, string Path)[] disks)
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<string[]> _checking = Task.FromResult<string[]>([]); // Guarded by _lock, like the next two fields.
    private string[] _lastResult = [];
    private long? _checkedAt;

    public IReadOnlyList<(string Name, string Path)> All => disks;

    /// <summary>Caches the list for a few seconds. If a new check hangs, returns the previous list.</summary>
    public IReadOnlyList<string> ListFullDisks()
    {
        Task<string[]> checking;
        lock (_lock)
        {
            var isFresh = _checkedAt is { } at && clock.GetElapsedTime(at) <= FreshFor;
            if (_checking.IsCompletedSuccessfully && !isFresh)
            {
                _checkedAt = clock.GetTimestamp();
                _checking = Task.Run(FindFull);
            }

            checking = _checking;
        }

        var isInTime = checking.Wait(MaxWait);
        lock (_lock)
        {
            _lastResult = isInTime ? checking.Result : _lastResult;
            return _lastResult;
        }
    }

    private string[] FindFull() => [.. disks.Where(disk => IsFull(disk.Path)).Select(disk => disk.Name)];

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
