using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Cluster;

/// <summary>Stores the setting trusted-gcm-unwrap as two bytes: the format 1, and 1 for on. 0.11.0 reads the setting only from this record.</summary>
internal static class GcmUnwrapRecord
{
    public const string Path = ModuleRecord.Prefix + "trusted-gcm-unwrap";

    private const byte Format = 1;

    /// <summary>An unknown format counts as off, which is the safe value.</summary>
    public static bool IsOn(ModuleRecord record) => record.Content.Span is [Format, 1];

    public static Change Put(bool isOn) => Change.Put(Path, new byte[] { Format, Convert.ToByte(isOn) });
}
