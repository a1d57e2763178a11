using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Pkcs11;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Finds the running programs of a deployment that this version can't work beside. A program that does not answer counts as stopped.</summary>
public sealed class TooOldPrograms(Layout layout)
{
    private const string ThisMachine = "this machine";

    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Refuses to start this machine beside a program that is too old. A machine that already serves may always continue.</summary>
    public async Task RequireMayStartAsync(CancellationToken cancel)
    {
        var own = await AskThisMachineAsync(cancel);
        if (own.Contains(Age.Supported))
        {
            return;
        }

        if (await AddOthersAsync(own, cancel) is [_, ..] found)
        {
            throw new RefusalException(
                $"{InstalledPrograms.Version} can't start while a version before {OldestVersion.Number} runs on {string.Join(", ", found)}.",
                OldestVersion.HowToStop
            );
        }
    }

    /// <summary>Refuses a change by programs that were installed over a running version that is too old.</summary>
    public async Task RequireMayChangeAsync(CancellationToken cancel)
    {
        if (await AskAsync(layout.SupervisorSocket, cancel) == Age.TooOld)
        {
            throw new RefusalException(
                $"{InstalledPrograms.Version} can't change {layout.Root} while a version before {OldestVersion.Number} runs on {ThisMachine}.",
                OldestVersion.HowToStop
            );
        }
    }

    /// <summary>Refuses an upgrade while the cluster serves, if a program is too old for that.</summary>
    internal async Task RequireNoneAsync(CancellationToken cancel)
    {
        if (await FindAsync(cancel) is [_, ..] found)
        {
            throw UpgradeRefusal(found);
        }
    }

    /// <summary>Returns the names of the machines that run such a program. An HSM on an unlisted machine has its own name.</summary>
    internal async Task<string[]> FindAsync(CancellationToken cancel) => await AddOthersAsync(await AskThisMachineAsync(cancel), cancel);

    internal static RefusalException UpgradeRefusal(string[] found) =>
        new(
            $"The cluster can't be upgraded while it serves, because a version before {OldestVersion.Number} runs on {string.Join(", ", found)}.",
            "Make a backup with the programs of that version. It is the only way back. Then stop all machines, install the new version on each, and start them. "
                + "Have the passphrase or shares ready: docs/reference/upgrade-steps.md"
        );

    private async Task<Age[]> AskThisMachineAsync(CancellationToken cancel)
    {
        var hsms = ReadDeployment()?.Hsms ?? [];
        return await Task.WhenAll([
            AskAsync(layout.SupervisorSocket, cancel),
            AskAsync(layout.ServersSocket, cancel),
            .. hsms.Select(hsm => AskAsync(hsm, cancel)),
        ]);
    }

    private static async Task<Age> AskAsync(string socket, CancellationToken cancel)
    {
        if (await SupervisorSocket.AskAsync(socket, SupervisorVerb.Report, cancel) is not [var report, ..])
        {
            return Age.Unknown;
        }

        return report.IsFromTooOld ? Age.TooOld : Age.Supported;
    }

    private async Task<Age> AskAsync(HsmRecord hsm, CancellationToken cancel)
    {
        try
        {
            return OldestVersion.IsAfter((await _clusters.ReportAsync(hsm, cancel)).Version) ? Age.TooOld : Age.Supported;
        }
        catch (HsmRefusedException refused)
        {
            return refused.Rv == Ckr.FunctionNotSupported ? Age.TooOld : Age.Unknown;
        }
        catch (HsmUnreachableException)
        {
            return Age.Unknown;
        }
    }

    private async Task<string[]> AddOthersAsync(Age[] own, CancellationToken cancel)
    {
        string[] here = own.Contains(Age.TooOld) ? [ThisMachine] : [];
        var others = await Task.WhenAll((ReadDeployment()?.Clusters ?? []).Select(cluster => FindOthersAsync(cluster, cancel)));
        return [.. here, .. others.SelectMany(names => names)];
    }

    private async Task<string[]> FindOthersAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        try
        {
            var machines = cluster.Member is { } own ? Array.FindAll(new MachineList(layout, cluster).Known, machine => machine.Name != own.Name) : [];
            var states = Task.WhenAll(machines.Select(machine => MachinePort.FindStateAsync(machine, cancel)));
            var hsms = await DescribeListeningHsmsAsync(cluster, cancel);
            var oldMachines = machines.Zip(await states).Where(pair => OldestVersion.IsAfter(pair.Second?.Version)).Select(pair => NameOf(pair.First));
            var oldHsms =
                from hsm in hsms
                where hsm.IsTooOld
                let machine = Array.Find(machines, candidate => candidate.Hsms.Contains(hsm.Hsm))
                select machine is null ? $"{hsm.Hsm} ({hsm.Address})" : NameOf(machine);
            return [.. oldMachines.Union(oldHsms)];
        }
        catch (Exception unread) when (unread is RefusalException or IOException or UnauthorizedAccessException)
        {
            return []; // A damaged file must not prevent a start.
        }

        static string NameOf(Machine machine) => $"{machine.Name} ({machine.Address})";
    }

    // Knocks first, because a client would wait for each stopped HSM, and so delay the start.
    private async Task<HsmDescription[]> DescribeListeningHsmsAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var places = KnownCluster.FindRemoteHsms(layout, _clusters.Hsms(cluster));
        var ports = await Task.WhenAll(places.Select(place => MachinePort.KnockAsync(place.Address, place.Port, cancel)));
        HsmPlace[] listening = [.. places.Where((_, index) => ports[index] == PortState.Open)];
        try
        {
            return listening is [] ? [] : await new RemoteHsms(await _clusters.ClientOptionsAsync(cluster, cancel)).DescribeAsync(listening, cancel);
        }
        catch (Exception untrusted) when (untrusted is RefusalException or HsmRefusedException or HsmUnreachableException or CryptographicException)
        {
            return []; // This machine does not know the cluster's certificate.
        }
    }

    // Null if strongroom.json is missing or damaged. The supervisor starts without it, and reports that.
    private DeploymentRecord? ReadDeployment()
    {
        try
        {
            return DeploymentFile.Read(layout);
        }
        catch (Exception unread) when (unread is RefusalException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private enum Age
    {
        Unknown,
        Supported,
        TooOld,
    }
}
