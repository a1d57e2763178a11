using System.Text.Json.Nodes;
using Strongroom.Crypto;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Files;
using Strongroom.Tls;

namespace Strongroom.ServiceHost;

/// <summary>The FIPS mode of servers and console: that of the KMS's cluster, or else of the first cluster.</summary>
/// <remarks>Their FIPS provider is that of this cluster's HSM on this machine, or else the machine's.</remarks>
public sealed record ServersFips(bool IsFipsMode, FipsFiles? Module)
{
    // A process of the servers' own user can't read the HSMs' files.
    private const string Variable = "STRONGROOM_SERVERS_FIPS";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>The variable for <see cref="ApplyPassed"/>.</summary>
    public static KeyValuePair<string, string> Passed =>
        new(Variable, new JsonObject { ["fips_mode"] = Applied.IsFipsMode, ["fips"] = Applied.Module?.ToJson() }.ToJsonString());

    // The module's configuration contains its checksum, so it tells two modules at the same path apart.
    private string? Installation { get; init; }

    private static ServersFips Applied { get; set; } = new(IsFipsMode: false, Module: null);

    /// <summary>Applies the FIPS settings from the control plane. Call this before any cryptography.</summary>
    /// <exception cref="RefusalException">The module does not load.</exception>
    public static void ApplyPassed()
    {
        if (Environment.GetEnvironmentVariable(Variable) is { } text && JsonNode.Parse(text) is { } json)
        {
            new ServersFips((bool)json["fips_mode"]!, FipsFiles.Parse(json["fips"])).Apply();
        }
    }

    /// <summary>Applies and watches the FIPS settings. Call this as DIR's owner, before any cryptography.</summary>
    /// <param name="restart">Called when the settings change, because a process can't load another module.</param>
    /// <exception cref="RefusalException">The module does not load.</exception>
    public static void Follow(Layout layout, Action restart, CancellationToken stop)
    {
        var settings = TryFind(layout)?.Choice ?? Applied;
        settings.Apply();
        _ = Task.Run(() => WatchAsync(layout, restart, stop), stop);
    }

    // Calls `restart` when the FIPS settings have changed. If they name a module, it must pass its check first.
    private static async Task WatchAsync(Layout layout, Action restart, CancellationToken stop)
    {
        var poll = new PollTimer(TimeSpan.MaxValue) { Interval = Interval };
        while (true)
        {
            await poll.PauseAsync(stop);
            if (TryFind(layout) is not { } found || !NeedsRestart(found.Choice, found.HasKms))
            {
                continue;
            }

            if (found.Choice.Module is not { } module || await module.FindFaultAsync(layout, stop) is null)
            {
                restart();
                return;
            }

            // The new module is faulty, which `doctor` reports. Keep running, and check less often.
            poll = poll with { Interval = 5 * Interval };
        }
    }

    private static bool NeedsRestart(ServersFips choice, bool hasKms)
    {
        // Ignore a new mode until there is a KMS. A restart would interrupt the calls that create the first cluster.
        var compared = hasKms ? choice : choice with { IsFipsMode = Applied.IsFipsMode };

        // In FIPS mode, running servers never give up their module, because the cluster may require one.
        var losesModule = choice is { Module: null, IsFipsMode: true } && Applied.Module is not null;
        return compared != Applied && !losesModule;
    }

    // Reads the FIPS settings that the servers should use. Returns null for a damaged file, which the servers report.
    private static (ServersFips Choice, bool HasKms)? TryFind(Layout layout)
    {
        try
        {
            var deployment = DeploymentFile.Read(layout);
            var kmsCluster = new KmsFiles(layout).Read()?.Cluster;
            // Without a KMS, the first cluster decides.
            var cluster = deployment.Clusters.FirstOrDefault(item => kmsCluster is null || item.Cluster == kmsCluster);
            HsmId[] hsms = [.. deployment.Hsms.Where(hsm => hsm.Cluster == cluster?.Cluster).Select(hsm => hsm.Id)];
            var isKmsWithoutFips = kmsCluster is not null && cluster?.Mode == "NON_FIPS";
            var modulesOfHsms = hsms.Select(hsm => FipsFiles.Of(layout, hsm));
            var module = isKmsWithoutFips ? null : modulesOfHsms.FirstOrDefault(fips => fips is not null) ?? FipsFiles.OfMachine(layout);
            var isFipsMode = cluster?.Mode == "FIPS" || module is not null;
            var choice = new ServersFips(isFipsMode, module is null ? null : module with { Certificate = null })
            {
                Installation = module is { Config.Length: > 0 } ? ReadIfPossible(module.Config) : null,
            };
            return (choice, kmsCluster is not null);
        }
        catch (Exception unreadable) when (unreadable is RefusalException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string? ReadIfPossible(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null; // Loading the module reports this.
        }
    }

    private void Apply()
    {
        try
        {
            if (Module is { } fips)
            {
                FipsModule.LoadForProcess(fips.Module, fips.Config);
            }
        }
        catch (CryptoException refused)
        {
            throw new RefusalException($"The servers do not start: {refused.Message}", inner: refused);
        }

        Applied = this;
        TlsOptions.IsFipsMode = IsFipsMode;
    }
}
