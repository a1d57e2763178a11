namespace Strongroom.Deployment.Disk.Processes;

/// <summary>The files in which systemd has units and their credentials.</summary>
internal static class SystemdFiles
{
    private const string AdminUnitFolder = "/etc/systemd/system";
    private static readonly string[] UnitFolders = [AdminUnitFolder, "/lib/systemd/system", "/usr/lib/systemd/system"];

    private static readonly char[] Separators = [' ', '\n', '=', '"', '\'', ';'];

    // See sd_booted(3).
    public static bool IsBooted => Directory.Exists("/run/systemd/system");

    /// <summary>Whether systemd runs and has a file for this unit.</summary>
    public static bool IsInstalled(string unit) => IsBooted && UnitFolders.Any(folder => File.Exists(Path.Combine(folder, unit)));

    /// <summary>Whether systemd runs and this unit is enabled.</summary>
    public static bool IsEnabled(string unit) =>
        IsBooted
        && Directory.Exists(AdminUnitFolder)
        && Directory.EnumerateDirectories(AdminUnitFolder, "*.wants").Any(wants => File.Exists(Path.Combine(wants, unit)));

    public static string? FindCredential(string folder, string name)
    {
        var file = Path.Combine(folder, name);
        return File.Exists(file) ? file : null;
    }

    /// <summary>Whether an enabled unit starts the deployment in a folder. Units that this user can't read are left out.</summary>
    public static bool HasEnabledUnitFor(string folder)
    {
        var units = Directory.Exists(AdminUnitFolder) ? Directory.EnumerateDirectories(AdminUnitFolder, "*.wants").SelectMany(Directory.EnumerateFiles) : [];
        return units.Any(unit => StartsDeployment(ReadText(unit) ?? "", folder));
    }

    /// <summary>Whether the text of a unit names the folder, and runs <c>up</c> or <c>supervise</c>.</summary>
    /// <remarks>The folder alone proves nothing, because mounts and monitoring jobs name it too.</remarks>
    public static bool StartsDeployment(string unit, string folder)
    {
        var commands = unit.Split('\n').Where(line => line.TrimStart().StartsWith("ExecStart", StringComparison.Ordinal));
        var runsStrongroom = commands.Any(line =>
            line.Contains("strongroom up", StringComparison.Ordinal) || line.Contains("strongroom supervise", StringComparison.Ordinal)
        );
        return runsStrongroom && unit.Split(Separators).Any(word => word.TrimEnd('/') == folder);
    }

    /// <summary>Returns null if the file is missing, or if this user can't read it.</summary>
    public static string? ReadText(string file) => IfPresent.ReadTextIfReadable(file);

    public static bool IsStdoutSocket(string inode) => new FileInfo("/proc/self/fd/1").LinkTarget == $"socket:[{inode}]";
}
