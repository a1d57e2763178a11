using Strongroom.Files;

namespace Strongroom.HsmHost.State;

/// <summary>
/// The state directory is not as this HSM left it: an item is missing, can't be opened, or can't be written. The message names the file.
/// </summary>
public sealed class StateException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>
    /// Whether a write failed because the disk is full or the quota is used up. Then the request is refused, and the HSM continues.
    /// </summary>
    public bool IsFullDisk => InnerException is IOException failed && DiskRoom.IsMissing(failed);
}
