using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>On a new machine: refuses a join that can't succeed. It changes nothing.</summary>
internal sealed class NewMachineChecks(Layout layout, IPAddress inviter, JoinToken token, string name, NewHsm wanted, TimeProvider time)
{
    private readonly MachinePort _port = new(inviter, token.Pin);

    /// <summary>The folder must be empty, or have an earlier run of the same join.</summary>
    public async Task RequireOwnFolderAsync(CancellationToken cancel)
    {
        Machine.CheckName(name);
        Machine.CheckName(wanted.Zone);
        var clusters = DeploymentFile.Read(layout).Clusters;
        if (clusters is [])
        {
            if (new KmsFiles(layout).HasFolder || new EndpointFiles(layout).Exist)
            {
                throw new RefusalException($"{layout.Root} has the servers of an earlier cluster.", MachineList.HowToBeginAgain);
            }

            return;
        }

        if (clusters is not [{ Member: { } member } cluster] || cluster.Id != token.Cluster || !new JoinFiles(layout, token.Cluster).HasOffer)
        {
            throw new RefusalException($"{layout.Root} already has a cluster.", "Join with an empty --dir.");
        }

        var hasOtherAddress = wanted.Address is not null && member.Address != wanted.Address.ToString();
        if (member.Name != name || hasOtherAddress)
        {
            throw new RefusalException(
                $"{layout.Root} has begun to join as {member.Name} at {member.Address}.",
                $"Repeat that command, or begin again. {MachineList.HowToBeginAgain}"
            );
        }

        // Check the inviter's address now, before a wrong one gets into the journal that `status` prints.
        var offered = new JoinFiles(layout, token.Cluster).ReadOffer().Machines;
        var issuer = Array.Find(offered, peer => MachinePort.PinOf(peer.Certificate).AsSpan().StartsWith(token.Pin));
        if (issuer is not null && !IPAddress.Parse(issuer.Address).Equals(inviter))
        {
            throw new RefusalException(
                $"The token is not from the machine at {inviter}, but from {issuer.Name}.",
                $"Repeat the command with the address {issuer.Address}."
            );
        }

        if (cluster.Mode != DeployedCluster.UnknownMode && (await MachinesReader.ReadAsync(new(layout, cluster), cancel)).IsRemoved)
        {
            throw new RefusalException($"{name} was removed from the cluster.", MachineList.HowToBeginAgain);
        }

        if (new ClusterControl(layout).Hsms(cluster) is [var hsm, ..])
        {
            var removal = $"To begin again, first run `strongroom machine delete {name}` on another machine if its status lists {name}.";
            new EarlierChoices(layout, cluster, hsm).RefuseConflicts(wanted.Given, $"{removal} Then continue on this machine. {MachineList.HowToBeginAgain}");
            FipsFiles.RequireSameOptions(layout, hsm, wanted.Options);
        }
    }

    /// <summary>Gets the inviting machine's offer, and checks that this machine can accept it.</summary>
    /// <remarks>The inviting machine checks the token, the version, the clock and this machine's ports.</remarks>
    public async Task<(JoinOffer Offer, IPAddress Address)> AskInviterAsync(CancellationToken cancel)
    {
        var etcd = await EtcdVersion.RequireAsync(cancel);
        var address = wanted.Address ?? FindSourceAddress();
        HsmAddress.Check(address, taken: new HashSet<string>());
        var offer = await AskWhileListeningAsync(address, cancel);
        RequireFittingEtcd(etcd, offer);
        if (offer.RequiresFipsProvider && !wanted.Options.Contains("--fips-module") && FipsFiles.OfMachine(layout) is null)
        {
            throw new RefusalException(
                $"{token.Cluster} requires a FIPS provider.",
                "Install one as docs/security/fips.md describes, and add --fips-module and --fips-config."
            );
        }

        foreach (var machine in offer.Machines.Where(machine => machine.Stage == MachineStage.Member))
        {
            if (await MachinePort.FindClosedPortsAsync(machine.Address, MachinePort.AllPorts.Except([HsmAddress.Port]), cancel) is [_, ..] closed)
            {
                throw new RefusalException(
                    $"This machine can't reach {machine.Name} at {machine.Address} on port {string.Join(", ", closed)}.",
                    $"Open the ports {string.Join(", ", MachinePort.AllPorts)} between all machines. If {machine.Name} is lost, first run on another machine: strongroom machine delete {machine.Name}"
                );
            }
        }

        if (offer.Endpoint is { } endpoint)
        {
            MachinePort.RequireFree(address, [endpoint.Port]);
        }

        return (offer, address);
    }

    /// <summary>Refuses a local etcd whose minor version is older than the inviter's, or too far ahead.</summary>
    internal static void RequireFittingEtcd(Version etcd, JoinOffer offer)
    {
        if (!Version.TryParse(offer.Etcd, out var inviterEtcd))
        {
            return;
        }

        if (new Version(etcd.Major, etcd.Minor) < new Version(inviterEtcd.Major, inviterEtcd.Minor))
        {
            throw new RefusalException($"This machine has etcd {etcd}, which can't join etcd {inviterEtcd}.", $"Install etcd {inviterEtcd.ToString(2)}.");
        }

        if (EtcdVersion.FindSkipped(inviterEtcd, etcd) is { } skipped)
        {
            throw new RefusalException(
                $"This machine has etcd {etcd}, which can't join etcd {inviterEtcd}.",
                $"Install etcd {inviterEtcd.ToString(2)}, or first upgrade all machines to etcd {skipped}."
            );
        }
    }

    private IPAddress FindSourceAddress()
    {
        using var socket = new Socket(inviter.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        socket.Connect(inviter, MachinePort.Port); // sends nothing
        return ((IPEndPoint)socket.LocalEndPoint!).Address;
    }

    // Asks for the offer while this machine listens on its future ports, so that the inviter can test them.
    private async Task<JoinOffer> AskWhileListeningAsync(IPAddress address, CancellationToken cancel)
    {
        var listeners = Array.ConvertAll(MachinePort.AllPorts, port => new TcpListener(address, port));
        try
        {
            MachinePort.RequireFree(address, MachinePort.AllPorts);
            Array.ForEach(listeners, listener => listener.Start());
            var question = new JoinQuestion(token.Text, InstalledPrograms.Version, time.GetUtcNow(), name, address.ToString(), MachinePort.AllPorts);
            return await _port.AskAsync("offer", question, JoinJson.Default.JoinQuestion, JoinJson.Default.JoinOffer, cancel);
        }
        finally
        {
            Array.ForEach(listeners, listener => listener.Dispose());
        }
    }
}
