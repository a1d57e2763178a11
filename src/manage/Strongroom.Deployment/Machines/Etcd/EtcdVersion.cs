using System.Diagnostics;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>The installed etcd. Before 3.4.22 and 3.5.6, a crash can lose writes or make members inconsistent.</summary>
public static class EtcdVersion
{
    public const string Remedy = "Install etcd 3.4.22, 3.5.6 or a later version of these.";

    public static bool IsSafe(Version version) => version >= new Version(3, 5, 6) || (version >= new Version(3, 4, 22) && version < new Version(3, 5));

    /// <summary>Returns the path of one of etcd's programs; null if it is not installed.</summary>
    public static string? FindProgram(string name) =>
        HsmLauncher.ProgramPath.Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <returns>Null if etcd is not installed, or does not print a version.</returns>
    public static async Task<Version?> FindAsync(CancellationToken cancel)
    {
        if (FindProgram("etcd") is not { } program)
        {
            return null;
        }

        using var etcd = Process.Start(new ProcessStartInfo(program, ["--version"]) { RedirectStandardOutput = true })!;
        var first = (await etcd.StandardOutput.ReadToEndAsync(cancel)).Split('\n')[0];
        await etcd.WaitForExitAsync(cancel);
        return Version.TryParse(first.Split(' ')[^1].Split('-')[0], out var version) ? version : null;
    }

    /// <summary>Returns the version for a new member.</summary>
    public static async Task<Version> RequireAsync(CancellationToken cancel)
    {
        OwnEtcd.RequireInstalled();
        return await FindAsync(cancel) is var version && version is not null && IsSafe(version)
            ? version
            : throw new RefusalException($"The installed etcd has the version {version?.ToString() ?? "?"}, which can lose writes.", Remedy);
    }
}
