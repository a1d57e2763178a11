using System.Globalization;

namespace Strongroom.Deployment.Disk;

/// <summary>Reads facts about this machine from /proc and from its file systems.</summary>
internal static class ThisHost
{
    /// <summary>Whether this is Strongroom's container image, in which users can't install packages.</summary>
    public static bool IsImage => File.Exists("/usr/lib/strongroom/container-start");

    public static string ReadBootId() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    public static double ReadUptimeSeconds() => double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);

    public static string[] ReadLimits() => File.ReadAllLines("/proc/self/limits");

    /// <summary>Whether the program is in one of the folders of <paramref name="searchPath"/>, which has the form of PATH.</summary>
    public static bool HasProgram(string program, string searchPath) =>
        searchPath.Split(':').Any(folder => folder.Length > 0 && File.Exists(Path.Combine(folder, program)));

    /// <summary>Measures the disk on which DIR is, or on which it would be created.</summary>
    public static (long FreeBytes, bool IsFull) MeasureDisk(Layout layout)
    {
        var folder = layout.Root;
        while (!Directory.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        return (new DriveInfo(folder).AvailableFreeSpace, DiskRoom.IsFull(folder));
    }
}
