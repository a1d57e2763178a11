namespace Strongroom.Volumes;

/// <summary>How a volume is encrypted.</summary>
public enum VolumeKind
{
    /// <summary>LUKS2: the kernel's device mapper encrypts the whole volume.</summary>
    Luks2,

    /// <summary>
    /// ext4 itself encrypts each file. This is for kernels without a device mapper. Sizes, times and modes of files are not encrypted, only
    /// their names and contents.
    /// </summary>
    Ext4,
}
