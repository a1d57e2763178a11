using Strongroom.Aws.Identities;

namespace Strongroom.Xks;

/// <summary>The file DIR/xks.</summary>
public sealed class XksFile : SealedFile<XksRecord>
{
    public XksFile(string folder)
        : base(folder, "xks", XksJson.Default.XksRecord, record => record.Format, XksRecord.CurrentFormat) =>
        RefusalFile = Path.Combine(folder, "password-refused");

    /// <summary>The file of <see cref="RefusedPassword"/>.</summary>
    internal string RefusalFile { get; }
}
