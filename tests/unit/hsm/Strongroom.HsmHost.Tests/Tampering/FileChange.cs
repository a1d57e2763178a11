namespace Strongroom.HsmHost.Tampering;

/// <summary>A kind of change to a file.</summary>
public enum FileChange
{
    Removed,
    Cut,
    OneBit,

    /// <summary>Yesterday's copy is renamed to the file's name.</summary>
    Exchanged,

    /// <summary>Yesterday's bytes are written into the same file.</summary>
    Overwritten,
}
