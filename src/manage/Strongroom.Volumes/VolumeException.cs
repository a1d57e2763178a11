namespace Strongroom.Volumes;

/// <summary>A problem that the user of a volume can solve.</summary>
/// <param name="remedy">the next step; null if the message is sufficient</param>
public sealed class VolumeException(string message, string? remedy = null) : Exception(message)
{
    public string? Remedy { get; } = remedy;
}
