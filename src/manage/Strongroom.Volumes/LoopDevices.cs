using System.Globalization;
using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>Manages loop devices, which show the encrypted part of a volume as a block device, and finds where they are mounted.</summary>
internal static class LoopDevices
{
    /// <summary>Returns the devices of a volume. There is more than one only after an interrupted attempt.</summary>
    public static async Task<string[]> ListAsync(string volume)
    {
        var names = await HostProgram.RunAsync("losetup", ["--associated", volume, "--noheadings", "--output", "NAME"]);
        return names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Returns a device whose file had this path, but was deleted or replaced. Null if there is none.</summary>
    /// <remarks><see cref="ListAsync"/> misses such a device, because losetup compares inodes.</remarks>
    public static async Task<string?> FindReplacedAsync(string volume, string devicesFolder = "/sys/block")
    {
        var deletedName = $"{await ResolveAsync(volume)} (deleted)";
        string[] folders = Directory.Exists(devicesFolder) ? Directory.GetDirectories(devicesFolder, "loop*") : [];
        var deviceFolder = Array.Find(folders, folder => ReadBackingFile(folder) == deletedName);
        return deviceFolder is null ? null : $"/dev/{Path.GetFileName(deviceFolder)}";
    }

    public static async Task<string> AddAsync(string volume)
    {
        var offset = VolumeHeader.ContentOffset.ToString(CultureInfo.InvariantCulture);
        var device = await HostProgram.RunAsync("losetup", ["--find", "--show", "--offset", offset, volume]);
        return device.Trim();
    }

    /// <summary>Removes a device as soon as it is no longer in use.</summary>
    public static Task RemoveAsync(string device) => HostProgram.RunAsync("losetup", ["--detach", device]);

    /// <summary>Waits a few seconds, because programs such as udev open a device briefly. Returns the devices that remain.</summary>
    public static async Task<string[]> WaitForRemovalAsync(string volume)
    {
        var poll = new PollTimer(TimeSpan.FromSeconds(5));
        var devices = await ListAsync(volume);
        while (devices.Length > 0 && !poll.IsOver)
        {
            await poll.PauseAsync(CancellationToken.None);
            devices = await ListAsync(volume);
        }

        return devices;
    }

    /// <summary>Returns the size of a block device in bytes. The size of its file is always 0.</summary>
    public static async Task<long> GetSizeAsync(string device) =>
        long.Parse(await HostProgram.RunAsync("blockdev", ["--getsize64", device]), CultureInfo.InvariantCulture);

    /// <summary>Returns where a block device is mounted. The newest mount is first.</summary>
    public static string[] MountsOf(string device) => ParseMounts(File.ReadLines("/proc/self/mountinfo"), device);

    /// <summary>Whether a folder is one of these mount points, which the kernel lists without symbolic links.</summary>
    public static async Task<bool> IsOneOfMountsAsync(string folder, string[] mounts)
    {
        if (!Directory.Exists(folder))
        {
            return false;
        }

        var resolved = await ResolveAsync(folder);
        return mounts.Contains(resolved);
    }

    // In mountinfo (proc(5)), the fifth field is the mount point. A later "-" is followed by the type and the device.
    internal static string[] ParseMounts(IEnumerable<string> lines, string device)
    {
        var mounts =
            from line in lines
            let fields = line.Split(' ')
            let hyphen = Array.IndexOf(fields, "-")
            where hyphen > 4 && fields.Length > hyphen + 2 && fields[hyphen + 2] == device
            select Unescape(fields[4]);
        return [.. mounts.Reverse()];
    }

    private static async Task<string> ResolveAsync(string path) => (await HostProgram.RunAsync("realpath", ["--", Path.GetFullPath(path)])).TrimEnd('\n');

    private static string? ReadBackingFile(string deviceFolder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(deviceFolder, "loop", "backing_file")).TrimEnd('\n');
        }
        catch (IOException)
        {
            return null; // The device is not in use.
        }
    }

    private static string Unescape(string octalEscaped) =>
        octalEscaped
            .Replace(@"\040", " ", StringComparison.Ordinal)
            .Replace(@"\011", "\t", StringComparison.Ordinal)
            .Replace(@"\012", "\n", StringComparison.Ordinal)
            .Replace(@"\134", @"\", StringComparison.Ordinal);
}
