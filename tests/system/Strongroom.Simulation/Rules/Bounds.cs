using System.Diagnostics;

namespace Strongroom.Simulation.Rules;

/// <summary>The stories keep few keys and users at a time. So nothing but the logs, which have their own limits, may grow with the years.</summary>
internal static class Bounds
{
    private static readonly string[] Logs = ["audit", "audit-of-lost-hsms", "trail"];

    public static (string What, long Value, long Max)[] Measure(Site site)
    {
        var files = site.Hosts.SelectMany(host => FilesIn(new DirectoryInfo(host.Layout.Root))).ToArray();
        var machines = site.HasSharedStores ? Acts.MachineActs.MaxHosts : 1;
        var backups = new DirectoryInfo(site.IsRegionAway ? Site.UnmountedRepository : Site.BackupRepository).GetFiles("*.backup");
        using var process = Process.GetCurrentProcess();
        return
        [
            ("files", files.Length, 400 * machines),
            ("MiB of files", files.Sum(SizeOf) >> 20, 100 * machines),
            ("backups", backups.Length, 300 * machines),
            ("KiB in a backup", backups.Select(SizeOf).DefaultIfEmpty().Max() >> 10, 300),
            ("MiB of objects", GC.GetTotalMemory(forceFullCollection: true) >> 20, 200),
            ("threads", process.Threads.Count, 100 * machines),
            ("open files", process.HandleCount, 800 * machines),
        ];
    }

    public static void Check(Site site)
    {
        foreach (var (what, value, max) in Measure(site))
        {
            BrokenRuleException.ThrowIf(value > max, $"there are more than {max} {what}", $"{value}");
        }
    }

    /// <summary>Call this when all programs have stopped. SQLite maps a file for as long as a connection is open.</summary>
    public static void RequireClosedDatabases()
    {
        var mapped = File.ReadLines("/proc/self/maps").FirstOrDefault(line => line.Contains(Disk.Root + "/", StringComparison.Ordinal));
        BrokenRuleException.ThrowIf(mapped is not null, "a database is never closed", $"{mapped}");
    }

    // The programs may delete a file meanwhile.
    private static long SizeOf(FileInfo file) => file.Exists ? file.Length : 0;

    private static IEnumerable<FileInfo> FilesIn(DirectoryInfo folder) =>
        folder.GetFiles().Where(file => file.LinkTarget is null).Concat(folder.GetDirectories().Where(inner => !Logs.Contains(inner.Name)).SelectMany(FilesIn));
}
