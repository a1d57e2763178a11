namespace Strongroom.Files;

/// <summary>
/// An fsync failed. Linux reports this only once and does not write those pages again. So even if a later fsync succeeds, data may be lost,
/// and no process may continue to write to the file (fsync(2), "EIO").
/// </summary>
public sealed class SyncFailedException(string path, string reason)
    : IOException($"{path}: fsync failed ({reason}); changes since the last successful fsync may be lost");
