using System.Security.Cryptography;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>
/// Manages volumes: files or block devices with a data key that only a KMS can decrypt. Another machine needs only the
/// volume and the KMS's permission to mount it. Only the kernel that mounts it keeps the data key's plaintext.
/// </summary>
/// <param name="kms">the KMS, which is called as the user who runs the command</param>
public sealed class VolumeControl(VolumeKeys kms)
{
    private const int KeySize = 64;

    /// <summary>The smallest volume. LUKS2 itself needs 16 MiB.</summary>
    public const long MinSize = 64L << 20;

    // The device mapper is either built into the kernel, or a module that is loaded on demand.
    private static bool HasDeviceMapper =>
        FileContains("/proc/misc", "device-mapper")
        || FileContains($"/lib/modules/{File.ReadAllText("/proc/sys/kernel/osrelease").Trim()}/modules.dep", "/dm-mod.ko");

    /// <summary>Creates a volume. Its file system is created when it is attached for the first time.</summary>
    /// <param name="path">a new file, or an empty block device</param>
    /// <param name="size">size of a new file, in bytes</param>
    /// <param name="kind">null for LUKS2, if this machine can mount it</param>
    /// <param name="key">KMS key: id, ARN or alias</param>
    /// <param name="grantee">ARN of a user or role that may also attach it, in addition to those that policies allow; null for none</param>
    /// <returns>its id, and the id of the grant</returns>
    /// <exception cref="VolumeException">The volume was not created.</exception>
    public async Task<(string Id, string? Grant)> CreateAsync(string path, long size, VolumeKind? kind, string key, string? grantee, CancellationToken cancel)
    {
        var isDevice = IsDevice(path);
        if (isDevice && !IsEmpty(path))
        {
            throw new VolumeException($"{path} contains data.", $"To lose them: wipefs --all {path} && dd if=/dev/zero of={path} bs=1M count=1");
        }

        if (!isDevice && size < MinSize)
        {
            throw new VolumeException($"A volume must have at least {MinSize >> 20} MiB.");
        }

        using var draft = isDevice ? null : new DraftFile(path, size);
        var chosenKind = ChooseKind(kind, HasDeviceMapper);
        var id = NewId();
        var (arn, encrypted) = await kms.GenerateAsync(key, KeySize, id, cancel);
        var header = new VolumeHeader(id, chosenKind, arn, encrypted, IsFormatted: false);
        var grant = grantee is null ? null : await kms.GrantAsync(header, grantee, cancel);
        if (draft is null)
        {
            using var device = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            header.Write(device, path);
        }
        else
        {
            draft.Finish(header);
        }

        return (id, grant);
    }

    /// <summary>Decrypts the data key with the KMS, and mounts the volume unless it is mounted there.</summary>
    /// <exception cref="VolumeException">The KMS refuses, it is attached elsewhere, or mounting fails.</exception>
    public async Task AttachAsync(string path, string at, CancellationToken cancel)
    {
        RequireRoot();
        using var file = VolumeHeader.OpenLocked(path);
        var volume = VolumeHeader.Read(file.SafeFileHandle, path);
        var devices = await LoopDevices.ListAsync(path);
        if (devices.Length > 0)
        {
            var mounts = FindMounts(devices, volume);
            if (await LoopDevices.IsOneOfMountsAsync(at, mounts))
            {
                return;
            }

            var location = mounts is [var mount, ..] ? $", at {mount}" : "";
            throw new VolumeException($"{path} is already mounted{location}.", "strongroom volume unmount, which also cleans up after an interrupted attempt");
        }

        if (!Directory.Exists(at) || Directory.EnumerateFileSystemEntries(at).Any())
        {
            throw new VolumeException($"{at} is not an empty directory.");
        }

        var key = await kms.DecryptAsync(volume, cancel);
        using var clearedOnExit = new ClearedBytes(key);
        if (key.Length != KeySize)
        {
            throw new VolumeException($"The data key of {path} has {key.Length} bytes instead of {KeySize}.");
        }

        var device = await LoopDevices.AddAsync(path);
        try
        {
            if (!volume.IsFormatted)
            {
                // Set IsFormatted before mounting. Otherwise a later attach could format it again, and erase files.
                await VolumeContent.FormatAsync(volume, device, key);
                (volume with { IsFormatted = true }).Write(file.SafeFileHandle, path);
            }

            await VolumeContent.MountAsync(volume, device, key, Path.GetFullPath(at));
        }
        finally
        {
            // Also after success: the kernel removes the device only when the volume is unmounted.
            await LoopDevices.RemoveAsync(device);
        }
    }

    /// <summary>Unmounts a volume. The kernel then forgets its key. It also cleans up after an interrupted attempt to attach the volume.</summary>
    /// <exception cref="VolumeException">The volume is in use, or its file was replaced.</exception>
    public static async Task DetachAsync(string path)
    {
        RequireRoot();
        using var file = VolumeHeader.OpenLocked(path);
        var volume = VolumeHeader.Read(file.SafeFileHandle, path);
        if (await LoopDevices.FindReplacedAsync(path) is { } stale)
        {
            throw new VolumeException(
                $"{path} was replaced while it was mounted. The earlier file is still open as {stale}.",
                $"Run `lsblk {stale}` to find its mounts. Copy the data that you need, because unmounting deletes it. "
                    + "Then run `umount`, and for LUKS2 also `cryptsetup close`."
            );
        }

        var devices = await LoopDevices.ListAsync(path);
        if (devices.Length == 0)
        {
            return; // Not attached. Mounts with this volume's id would belong to a copy of the file, and must stay.
        }

        foreach (var mountPoint in FindMounts(devices, volume))
        {
            await HostProgram.RunAsync("umount", [mountPoint]);
        }

        if (File.Exists(VolumeContent.MappedDeviceOf(volume)))
        {
            try
            {
                await VolumeContent.CloseLuksAsync(volume);
            }
            catch (VolumeException failed) when (failed.Remedy is null) // cryptsetup is installed, but has failed
            {
                throw new VolumeException(failed.Message, $"{HowToFree(VolumeContent.MappedDeviceOf(volume))} Then run this command again.");
            }
        }

        foreach (var device in await LoopDevices.ListAsync(path))
        {
            await LoopDevices.RemoveAsync(device);
        }

        if (await LoopDevices.WaitForRemovalAsync(path) is [var busy, ..])
        {
            throw new VolumeException($"{path} is unmounted here, but {busy} is still in use.", $"{HowToFree(busy)} The kernel then detaches the volume.");
        }
    }

    /// <summary>Copies a volume, which must be detached. The KMS re-encrypts the data key for the copy, with the same or another KMS key.</summary>
    /// <returns>the id of the copy</returns>
    /// <exception cref="VolumeException">The copy was not created.</exception>
    public async Task<string> CopyAsync(string path, string copy, string? key, CancellationToken cancel)
    {
        using var file = VolumeHeader.OpenLocked(path);
        var volume = VolumeHeader.Read(file.SafeFileHandle, path);
        if ((await LoopDevices.ListAsync(path)).Length > 0)
        {
            throw new VolumeException($"{path} is mounted, so a copy of it would not be consistent.", "Unmount it first.");
        }

        var size = IsDevice(path) ? await LoopDevices.GetSizeAsync(path) : file.Length;
        using var draft = new DraftFile(copy, size);
        var id = NewId();
        var (arn, encrypted) = await kms.ReEncryptAsync(volume, id, key ?? volume.Key, cancel);

        // A copy that shares blocks with its original would need new space for each write.
        await HostProgram.RunAsync("cp", ["--sparse=always", "--reflink=never", "--", path, draft.Path]);
        draft.Finish(volume with { Id = id, Key = arn, DataKey = encrypted });
        return id;
    }

    /// <summary>Returns id, kind and KMS key of a volume, and where it is mounted.</summary>
    /// <exception cref="VolumeException">The file is not a volume.</exception>
    public static async Task<(string Id, VolumeKind Kind, string Key, string[] Mounts)> DescribeAsync(string path)
    {
        var volume = VolumeHeader.Read(path);
        return (volume.Id, volume.Kind, volume.Key, FindMounts(await LoopDevices.ListAsync(path), volume));
    }

    // Only the user may choose the weaker kind, because a volume's kind can't be changed later.
    internal static VolumeKind ChooseKind(VolumeKind? named, bool hasDeviceMapper)
    {
        if (named is null && !hasDeviceMapper)
        {
            throw new VolumeException(
                "This machine has no device mapper, so it can't mount a LUKS2 volume.",
                "Add --kind ext4, which leaves file sizes, times and modes unencrypted. Or add --kind luks2, and mount the volume on another machine."
            );
        }

        return named ?? VolumeKind.Luks2;
    }

    private static string HowToFree(string device) =>
        $"Stop the programs and containers that use it. To find their process ids, run `fuser {device}` and `grep -lw {device} /proc/*/mountinfo`.";

    private static string[] FindMounts(string[] devices, VolumeHeader volume) =>
        [.. devices.Append(VolumeContent.MappedDeviceOf(volume)).SelectMany(LoopDevices.MountsOf)];

    private static bool FileContains(string file, string text) =>
        File.Exists(file) && File.ReadLines(file).Any(line => line.Contains(text, StringComparison.Ordinal));

    private static string NewId() => "vol-0" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));

    public static bool IsDevice(string path)
    {
        if (!path.StartsWith("/dev/", StringComparison.Ordinal) || !File.Exists(path))
        {
            return false;
        }

        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        return Directory.Exists($"/sys/class/block/{Path.GetFileName(target)}");
    }

    // Whether the first MiB has only zeros. Any other data on a device would show there.
    private static bool IsEmpty(string device)
    {
        var start = new byte[VolumeHeader.ContentOffset];
        using var file = File.OpenHandle(device);
        return RandomAccess.Read(file, start, 0) == start.Length && !start.AsSpan().ContainsAnyExcept((byte)0);
    }

    private static void RequireRoot()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new VolumeException("Only root can mount and unmount volumes.", $"sudo --preserve-env {Environment.ProcessPath} volume …");
        }
    }
}
