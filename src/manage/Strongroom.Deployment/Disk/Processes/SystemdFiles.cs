namespace Strongroom.Deployment.Disk.Processes;

/// <summary>The files in which systemd has units, their drop-ins and their credentials.</summary>
internal static class SystemdFiles
{
    private const string OwnUnits = "/etc/systemd/system";
    private static readonly string[] UnitFolders = [OwnUnits, "/lib/systemd/system", "/usr/lib/systemd/system"];

    // See sd_booted(3).
    private static bool IsBooted => Directory.Exists("/run/systemd/system");

    /// <summary>False also if systemd does not run.</summary>
    public static bool IsInstalled(string unit) => IsBooted && UnitFolders.Any(folder => File.Exists(Path.Combine(folder, unit)));

    /// <summary>False also if systemd does not run.</summary>
    public static bool IsEnabled(string unit) =>
        IsBooted && Directory.Exists(OwnUnits) && Directory.EnumerateDirectories(OwnUnits, "*.wants").Any(wants => File.Exists(Path.Combine(wants, unit)));

    /// <summary>Returns the credential's path, or null if the folder does not have it.</summary>
    public static string? FindCredential(string folder, string name)
    {
        var file = Path.Combine(folder, name);
        return File.Exists(file) ? file : null;
    }

    public static string DropInOf(string service) => $"{OwnUnits}/{service}.service.d/folders.conf";

    public static string[] ReadDropIn(string service) => File.Exists(DropInOf(service)) ? File.ReadAllLines(DropInOf(service)) : [];

    public static void WriteDropIn(string service, string[] lines)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(DropInOf(service))!);
        PrivateFile.Write(DropInOf(service), string.Join('\n', lines) + "\n", PrivateFile.Everyone);
    }
}
