namespace Strongroom.Volumes;

/// <summary>Creates and mounts the encrypted part of a volume.</summary>
internal static class VolumeContent
{
    private const string EncryptedDirectory = "data";

    /// <summary>
    /// Creates the file system of a volume that has none. It is durable when this returns. Discarding unused blocks is
    /// turned off, now and for later mounts, because a volume file would lose its reserved space.
    /// </summary>
    /// <param name="device">The loop device of the encrypted part.</param>
    /// <param name="key">The data key, 64 bytes.</param>
    /// <exception cref="VolumeException">The file system was not created.</exception>
    public static Task FormatAsync(VolumeHeader volume, string device, ReadOnlyMemory<byte> key) =>
        volume.Kind == VolumeKind.Luks2 ? FormatLuksAsync(volume, device, key) : FormatExt4Async(device, key);

    /// <summary>Mounts a formatted volume in an empty directory. See <see cref="FormatAsync"/> for device and key.</summary>
    /// <exception cref="VolumeException">The volume is not mounted.</exception>
    public static Task MountAsync(VolumeHeader volume, string device, ReadOnlyMemory<byte> key, string mountPoint) =>
        volume.Kind == VolumeKind.Luks2 ? MountLuksAsync(volume, device, key, mountPoint) : MountExt4Async(device, key, mountPoint);

    /// <summary>Returns the block device that the device mapper creates for a volume.</summary>
    public static string MappedDeviceOf(VolumeHeader volume) => $"/dev/mapper/{volume.Id}";

    // Uses few PBKDF2 iterations. Many would protect a password, but only cost time with a random data key.
    private static async Task FormatLuksAsync(VolumeHeader volume, string device, ReadOnlyMemory<byte> key)
    {
        string[] cipher = ["--type", "luks2", "--cipher", "aes-xts-plain64", "--key-size", "512"];
        string[] keyDerivation = ["--pbkdf", "pbkdf2", "--pbkdf-force-iterations", "1000"];
        await HostProgram.RunAsync("cryptsetup", ["luksFormat", "--batch-mode", .. cipher, .. keyDerivation, "--key-file", "-", device], key);
        await OpenLuksAsync(volume, device, key);
        try
        {
            await HostProgram.RunAsync("mkfs.ext4", ["-q", "-F", "-E", "nodiscard", MappedDeviceOf(volume)]);
        }
        finally
        {
            await CloseLuksAsync(volume);
        }
    }

    private static async Task MountLuksAsync(VolumeHeader volume, string device, ReadOnlyMemory<byte> key, string mountPoint)
    {
        await OpenLuksAsync(volume, device, key);
        try
        {
            await HostProgram.RunAsync("mount", [MappedDeviceOf(volume), mountPoint]);
        }
        catch
        {
            await CloseLuksAsync(volume);
            throw;
        }
    }

    private static Task<string> OpenLuksAsync(VolumeHeader volume, string device, ReadOnlyMemory<byte> key) =>
        HostProgram.RunAsync("cryptsetup", ["open", "--type", "luks2", "--key-file", "-", device, volume.Id], key);

    /// <summary>Makes the kernel forget the key of a LUKS volume.</summary>
    public static Task CloseLuksAsync(VolumeHeader volume) => HostProgram.RunAsync("cryptsetup", ["close", volume.Id]);

    private static async Task FormatExt4Async(string device, ReadOnlyMemory<byte> key)
    {
        await HostProgram.RunAsync("mkfs.ext4", ["-q", "-F", "-E", "nodiscard,lazy_itable_init=0", "-O", "encrypt", device]);
        await WithRootMountedAsync(device, root =>
        {
            var data = Directory.CreateDirectory(Path.Combine(root, EncryptedDirectory)).FullName;
            DirectoryKey.Encrypt(data, DirectoryKey.Add(root, key.Span));
            return Task.CompletedTask;
        });
    }

    private static Task MountExt4Async(string device, ReadOnlyMemory<byte> key, string mountPoint) => WithRootMountedAsync(device, async root =>
        {
            DirectoryKey.Add(root, key.Span);
            await HostProgram.RunAsync("mount", ["--bind", Path.Combine(root, EncryptedDirectory), mountPoint]);
        });

    // Mounts the root of the file system while work runs. Users get only a subdirectory: ext4 can't encrypt its root.
    private static async Task WithRootMountedAsync(string device, Func<string, Task> work)
    {
        var root = Directory.CreateTempSubdirectory("strongroom-volume-").FullName;
        try
        {
            await HostProgram.RunAsync("mount", ["-t", "ext4", device, root]);
            try
            {
                await work(root);
            }
            finally
            {
                await HostProgram.RunAsync("umount", [root]);
            }
        }
        finally
        {
            Directory.Delete(root);
        }
    }
}
