using Strongroom.Aws.Identities;

namespace Strongroom.Xks;

/// <summary>The file DIR/xks.</summary>
public sealed class XksFile(string folder) : SealedFile<XksRecord>(folder, "xks", XksJson.Default.XksRecord, record => record.Format, XksRecord.CurrentFormat)
{
    /// <summary>Exists until a restore has chosen the proxy's address.</summary>
    public string HoldFile { get; } = Path.Combine(folder, "held-back");

    /// <summary>The file of <see cref="RefusedPassword"/>.</summary>
    internal string RefusalFile { get; } = Path.Combine(folder, "password-refused");

    /// <summary>Returns the settings with which the proxy serves now. Null if there are none, or while a restore holds the proxy back.</summary>
    public XksRecord? ReadServed()
    {
        // Read twice: a restore may move the folder into place, or remove the hold, between these checks.
        var isReady = Read() is not null && !File.Exists(HoldFile);
        return isReady ? Read() : null;
    }
}
