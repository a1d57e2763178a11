namespace Strongroom.Volumes;

/// <summary>How a volume is encrypted.</summary>
public enum VolumeKind
{
    /// <summary>LUKS2: the kernel's device mapper encrypts the whole volume.</summary>
    Luks2,

    /// <summary>For kernels without a device mapper: ext4 encrypts names and contents, but not sizes, times or modes.</summary>
    Ext4,
}
