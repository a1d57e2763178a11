using Strongroom.Aws.Identities;

namespace Strongroom.Xks;

/// <summary>The file DIR/xks.</summary>
public sealed class XksFile(string folder) : SealedFile<XksRecord>(folder, "xks", XksJson.Default.XksRecord, record => record.Format, XksRecord.CurrentFormat)
{
    /// <summary>Exists until a restore has chosen the proxy's address.</summary>
    public string HoldFile { get; } = Path.Combine(folder, "held-back");

    /// <summary>The file of <see cref="RefusedPassword"/>.</summary>
    internal string RefusalFile { get; } = Path.Combine(folder, "password-refused");

    /// <summary>Returns the proxy's current settings. Null if there are none, or a restore has paused it.</summary>
    public XksRecord? ReadServed()
    {
        // A restore may move the folder into place, or remove the hold file, at any time. So the settings must exist
        // before the hold file is checked, and are read again after it.
        var isReady = Read() is not null && !File.Exists(HoldFile);
        return isReady ? Read() : null;
    }
}
