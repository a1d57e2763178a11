using Strongroom.Files;

namespace Strongroom.HsmHost.State;

/// <summary>An item of the state directory is missing, or can't be opened or written. The message names it.</summary>
public sealed class StateException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether a write failed because the disk or the quota is full.</summary>
    public bool IsFullDisk => InnerException is IOException failed && DiskRoom.IsMissing(failed);
}
