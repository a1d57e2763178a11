using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Machines.Etcd.Configuration;

/// <summary>The installed etcd. Before 3.4.22 and 3.5.6, a crash can lose writes or make members inconsistent.</summary>
public static class EtcdVersion
{
    public const string Remedy = "Install etcd 3.4.22, 3.5.6 or a later version of these.";

    // Earlier versions store promoted and removed members incompletely, and 3.6 reads only that incomplete list. 3.5.26 repairs it.
    private static readonly Version MinBeforeThreeSix = new(3, 5, 26);

    public static bool IsSafe(Version version) => version >= new Version(3, 5, 6) || (version >= new Version(3, 4, 22) && version < new Version(3, 5));

    /// <summary>Returns the intermediate version that this upgrade would wrongly skip, or null.</summary>
    internal static string? FindSkipped(Version from, Version to)
    {
        if (from < MinBeforeThreeSix && to >= new Version(3, 6))
        {
            return $"{MinBeforeThreeSix} or a later 3.5";
        }

        var skipsMinorVersion = to.Major == from.Major && to.Minor > from.Minor + 1;
        return skipsMinorVersion ? $"{from.Major}.{from.Minor + 1}" : null;
    }

    /// <returns>Null if etcd is not installed, or does not print a version.</returns>
    public static async Task<Version?> FindAsync(CancellationToken cancel)
    {
        if (SystemPrograms.Find("etcd") is not { } program)
        {
            return null;
        }

        var answer = await Process.RunAndCaptureTextAsync(program, ["--version"], cancel);
        var firstLine = answer.StandardOutput.Split('\n')[0];
        var number = firstLine.Split(' ')[^1].Split('-')[0]; // "etcd Version: 3.6.0-rc.1" gives 3.6.0.
        return Version.TryParse(number, out var version) ? version : null;
    }

    /// <summary>Returns the version for a new member.</summary>
    public static async Task<Version> RequireAsync(CancellationToken cancel)
    {
        OwnEtcd.RequireInstalled();
        var version = await FindAsync(cancel);
        if (version is not null && IsSafe(version))
        {
            return version;
        }

        throw new RefusalException($"The installed etcd has the version {version?.ToString() ?? "?"}, which can lose writes.", Remedy);
    }
}
