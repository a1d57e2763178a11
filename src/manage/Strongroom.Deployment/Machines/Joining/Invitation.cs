using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Clocks;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>On a machine of the cluster: creates tokens, and checks a new machine before that creates anything.</summary>
public sealed class Invitation(Layout layout, MachineList list, TimeProvider time)
{
    /// <summary>How long a token is valid, unless the operator chooses another time.</summary>
    public const int DefaultValidHours = 1;

    private const int MaxMachines = 7;

    private static readonly TimeSpan ReadyWithin = TimeSpan.FromSeconds(30);

    private readonly ClusterId _cluster = list.Cluster.Id;

    /// <summary>Returns the command for new machines, as soon as this machine can take their requests.</summary>
    public async Task<string> CreateAsync(TimeSpan validFor, CancellationToken cancel)
    {
        RequireNoRecovery();
        for (var poll = new PollTimer(ReadyWithin, time); ; await poll.PauseAsync(cancel))
        {
            if (Array.Find(list.Read(), list.IsOwn) is { } own && await MachinePort.FindStateAsync(own, cancel) is not null)
            {
                // The new machine gets the same kind of root of trust, but needs its own access to a key.
                var usesExternalKey = RootsOfTrust.IsExternal(new ClusterControl(layout).RootOfTrust(list.Cluster));
                var keyOptions = usesExternalKey ? " --external-key KEY --external-key-env FILE" : "";
                var token = JoinToken.Create(_cluster, list.Files, time.GetUtcNow() + validFor);
                return $"strongroom join {own.Address} --zone ZONE{keyOptions} --token {token.Text}";
            }

            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"This machine does not answer on port {MachinePort.Port}, so no other one could apply.",
                    OwnCommand.In(layout, "status")
                );
            }
        }
    }

    /// <summary>Refuses a name or an address that another machine has.</summary>
    internal static void RequireFreeNameAndAddress(Machine[] machines, string name, string address)
    {
        if (Array.Find(machines, machine => machine.Name == name || machine.Address == address) is { } other)
        {
            throw new RefusalException(
                $"The cluster already has the machine {other.Name} at {other.Address}.",
                $"Choose another name with --machine, or first run on a machine of the cluster: strongroom machine delete {other.Name}"
            );
        }

        if (machines.Length >= MaxMachines)
        {
            throw new RefusalException($"A cluster can have at most {MaxMachines} machines.");
        }
    }

    /// <summary>Refuses a token that this machine has not created. Returns false if it has expired.</summary>
    internal bool VerifyTokenIsCurrent(string text)
    {
        var token = JoinToken.Parse(text);
        if (!token.IsIssuedFor(_cluster, list.Files))
        {
            throw new RefusalException("The token is mistyped.", "Copy the whole line that `strongroom machine invite` has printed.");
        }

        return time.GetUtcNow() < token.Expires;
    }

    internal static RefusalException Expired() => new("The token has expired.", "Get a new one with `strongroom machine invite`.");

    /// <summary>Checks a new machine's token, version, clock, address and ports, and returns its settings.</summary>
    /// <param name="caller">The address from which the question came.</param>
    internal async Task<JoinOffer> OfferAsync(JoinQuestion question, IPAddress caller, CancellationToken cancel)
    {
        if (!VerifyTokenIsCurrent(question.Token))
        {
            throw Expired();
        }

        RequireNoRecovery();
        var inviter = list.Member.Name;
        var skew = (question.Time - time.GetUtcNow()).Duration();
        if (question.Version != InstalledPrograms.Version)
        {
            throw new RefusalException(
                $"This machine has Strongroom {Printable.Text(question.Version)}, and {inviter} has {InstalledPrograms.Version}.",
                "Install the same version on both."
            );
        }

        if (skew > MachineClocks.MaxSkew)
        {
            throw new RefusalException(
                $"The clocks of this machine and of {inviter} differ by {skew.TotalMinutes:0} minutes.",
                "Correct the wrong clock, for example with NTP."
            );
        }

        // etcd refuses a peer that connects from another address than the one in its certificate.
        if (!IPAddress.TryParse(question.Address, out var address) || !IsSameHost(address, caller))
        {
            throw new RefusalException(
                $"This machine's connections reach {inviter} from {caller}, not from {Printable.Text(question.Address)}.",
                "Name that address with --address. Machines can't join through NAT."
            );
        }

        var machines = list.Read();
        RequireFreeNameAndAddress(machines, question.Name, question.Address);
        var portsToTest = question.Listens.Intersect(MachinePort.AllPorts);
        if (await MachinePort.FindClosedPortsAsync(question.Address, portsToTest, cancel) is [_, ..] closed)
        {
            throw new RefusalException(
                $"{inviter} can't reach this machine on port {string.Join(", ", closed)}.",
                $"Open the ports {string.Join(", ", MachinePort.AllPorts)} between all machines."
            );
        }

        var hsm = await new ClusterControl(layout).ServingHsmAsync(list.Cluster, except: null, cancel);
        var shareSet = RootOfTrustFiles.ReadShareSetJson(layout.Hsm(hsm.Id));
        var hasKms = new KmsFiles(layout).Read()?.Cluster == list.Cluster.Cluster;
        var endpoint = hasKms ? new EndpointFiles(layout).Read() : null;
        var etcdVersion = (await EtcdVersion.FindAsync(cancel))?.ToString() ?? "";
        var isFipsMode = list.Cluster.Mode == "FIPS";
        var report = await new ClusterControl(layout).ReportAsync(hsm, cancel);
        var requiresProvider = report.Module.Fips is { RequiresProvider: true };
        return new(hsm.RootOfTrust, shareSet, machines, endpoint, etcdVersion, isFipsMode, requiresProvider);
    }

    private static bool IsSameHost(IPAddress stated, IPAddress caller) =>
        stated.Equals(caller) || (IPAddress.IsLoopback(stated) && IPAddress.IsLoopback(caller));

    // Until the recovery ends, the lost machines' KMS servers are still enrolled.
    private void RequireNoRecovery()
    {
        if (list.Member.IsRecovering)
        {
            throw new RefusalException(
                $"`strongroom machine recover` has not finished on {list.Member.Name}, so no machine can join yet.",
                "Finish it first. `strongroom status` on that machine prints the command."
            );
        }
    }
}
