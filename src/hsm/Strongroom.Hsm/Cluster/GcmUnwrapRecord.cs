using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// Stores the setting trusted-gcm-unwrap as two bytes: the format 1, and 1 for on. Earlier releases stop at an unknown name in the settings'
/// record, but ignore and keep this record. So admins can turn the setting on during an upgrade.
/// </summary>
internal static class GcmUnwrapRecord
{
    public const string Path = ModuleRecord.Prefix + "trusted-gcm-unwrap";

    private const byte Format = 1;

    /// <summary>An unknown format counts as off, which is the safe value.</summary>
    public static bool IsOn(ModuleRecord record) => record.Content.Span is [Format, 1];

    public static Change Put(bool isOn) => Change.Put(Path, new byte[] { Format, Convert.ToByte(isOn) });
}
