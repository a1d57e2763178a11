using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Store;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>On a new machine: creates its HSM, its member of etcd and its servers, and joins them to a cluster. An interrupted join can be repeated.</summary>
/// <param name="inviter">The address of the machine that has created the token.</param>
/// <param name="wanted">Its root of trust and its address can be null. They are then those that fit the inviting machine.</param>
public sealed class MachineJoin(
    Layout layout,
    IPAddress inviter,
    JoinToken token,
    string name,
    NewHsm wanted,
    IHsmCommands commands,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    // The cluster undoes a join after three minutes, and it can be repeated then.
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromMinutes(2);

    private readonly MachinePort _port = new(inviter, token.Pin);
    private readonly MemberFiles _files = new(layout, token.Cluster);
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);

    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    private string OfferFile => OfferFileOf(_files);

    internal static string OfferFileOf(MemberFiles files) => Path.Combine(files.Folder, "offer.json");

    public async Task RunAsync(CancellationToken cancel)
    {
        Machine.CheckName(name);
        Machine.CheckName(wanted.Zone);
        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var list = FindBegun() ?? await PrepareAsync(cancel);
        if (list.Cluster.Mode != DeployedCluster.UnknownMode && (await MachinesReader.ReadAsync(list, cancel)).IsRemoved)
        {
            throw new RefusalException($"{name} was removed from the cluster.", MachineList.HowToBeginAgain);
        }

        var offer = SavedJson.Read(OfferFile, JoinJson.Default.JoinOffer)!;
        var hsm = await _provisioner.FindOrCreateFirstAsync(list.Cluster, HsmFor(list, offer), cancel);
        if (
            await _provisioner.StartAsync(hsm, "and repeat this command", cancel, unsealsFromPipe: true) == HsmRunState.Blank
            || list.Cluster.Mode == DeployedCluster.UnknownMode
        )
        {
            await new RemoteJoining(layout, time).JoinAsync(hsm, await ApplyAsync(list, hsm, offer, cancel), cancel);
        }

        list = MachineList.Require(layout);
        await ClientFiles.WriteMissingAsync(layout, list.Cluster, cancel);
        if (offer.Endpoint is { } endpoint)
        {
            new RemoteJoining(layout, time).CreateServers(hsm, endpoint, IPAddress.Parse(list.Member.Address));
        }

        await progress.StepAsync(
            time,
            "starting the servers",
            () => AwaitServiceAsync(cancel),
            _ => $"{name} has joined {token.Cluster}. It serves at {list.Member.Address}"
        );

        // The service's sandbox must learn the folder for backups.
        new SharedSettings(layout).InheritStores();
    }

    private MachineList? FindBegun() =>
        DeploymentFile.Read(layout).Clusters switch
        {
            [] when Directory.Exists(new KmsFiles(layout).Folder) || new EndpointFiles(layout).Exist => throw new RefusalException(
                $"{layout.Root} has the servers of an earlier cluster.",
                MachineList.HowToBeginAgain
            ),
            [] => null,
            [{ Member: { } member } cluster] when cluster.Cluster == token.Cluster.Value && File.Exists(OfferFile) => member.Name == name
            && member.Address == (wanted.Address?.ToString() ?? member.Address)
                ? new(layout, cluster)
                : throw new RefusalException(
                    $"{layout.Root} has begun to join as {member.Name} at {member.Address}.",
                    $"Repeat that command, or begin again. {MachineList.HowToBeginAgain}"
                ),
            _ => throw new RefusalException($"{layout.Root} already has a cluster.", "Join with an empty --dir."),
        };

    // Checks everything that can be checked, and only then creates this machine's identity.
    private async Task<MachineList> PrepareAsync(CancellationToken cancel)
    {
        var (etcd, address) = (await EtcdVersion.RequireAsync(cancel), wanted.Address ?? FindSourceAddress());
        HsmAddress.Check(address, new HashSet<string>());
        var offer = await AskWhileListeningAsync(address, cancel);
        if (Version.TryParse(offer.Etcd, out var theirs) && (etcd.Major, etcd.Minor).CompareTo((theirs.Major, theirs.Minor)) < 0)
        {
            throw new RefusalException($"This machine has etcd {etcd}, which can't join etcd {theirs}.", $"Install etcd {theirs.ToString(2)}.");
        }

        if (offer.RequiresFipsProvider && !wanted.Options.Contains("--fips-module") && FipsFiles.OfMachine(layout) is null)
        {
            throw new RefusalException(
                $"{token.Cluster} requires a FIPS provider.",
                "Install one as docs/security/fips.md describes, and add --fips-module and --fips-config."
            );
        }

        foreach (var machine in offer.Machines.Where(machine => machine.Stage == MachineStage.Member))
        {
            if (await Invitation.FindClosedAsync(IPAddress.Parse(machine.Address), MachinePort.AllPorts.Except([HsmAddress.Port]), cancel) is [_, ..] closed)
            {
                throw new RefusalException(
                    $"This machine can't reach {machine.Name} at {machine.Address} on port {string.Join(", ", closed)}.",
                    $"Open the ports {string.Join(", ", MachinePort.AllPorts)} between all machines. If {machine.Name} is lost, first run on another machine: strongroom machine remove {machine.Name}"
                );
            }
        }

        if (offer.Endpoint is { } endpoint && HsmAddress.TryBind(address, endpoint.Port) is { } taken)
        {
            throw new RefusalException($"This machine can't serve on {address}, port {endpoint.Port}: {taken.Message}");
        }

        layout.Create();
        _files.CreateIdentity(name, address);
        PrivateFile.Write(OfferFile, JsonSerializer.Serialize(offer, JoinJson.Default.JoinOffer));
        var cluster = new DeployedCluster(token.Cluster.Value, DeployedCluster.UnknownMode, time.GetUtcNow());
        return new(layout, DeploymentFile.Change(layout, cluster, known => known with { Member = new(name, address.ToString(), offer.Machines[0].Store) }));
    }

    private IPAddress FindSourceAddress()
    {
        using var socket = new Socket(inviter.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        socket.Connect(inviter, MachinePort.Port); // sends nothing
        return ((IPEndPoint)socket.LocalEndPoint!).Address;
    }

    private async Task<JoinOffer> AskWhileListeningAsync(IPAddress address, CancellationToken cancel)
    {
        var listeners = Array.ConvertAll(MachinePort.AllPorts, port => new TcpListener(address, port));
        try
        {
            foreach (var port in MachinePort.AllPorts)
            {
                if (HsmAddress.TryBind(address, port) is { } taken)
                {
                    throw new RefusalException($"This machine can't serve on {address}, port {port}: {taken.Message}");
                }
            }

            Array.ForEach(listeners, listener => listener.Start());
            var question = new JoinQuestion(token.Text, InstalledPrograms.Version, time.GetUtcNow(), name, address.ToString(), MachinePort.AllPorts);
            return await _port.AskAsync("offer", question, JoinJson.Default.JoinQuestion, JoinJson.Default.JoinOffer, cancel);
        }
        finally
        {
            Array.ForEach(listeners, listener => listener.Dispose());
        }
    }

    private NewHsm HsmFor(MachineList list, JoinOffer offer)
    {
        var (root, set) = (wanted.RootOfTrust ?? offer.RootOfTrust, Path.Combine(_files.Folder, "share-set.json"));
        var inheritsShares =
            offer.ShareSet is not null && root is not (RootsOfTrust.InFile or RootsOfTrust.Passphrase) && !wanted.Options.Contains("--share-set");
        if (inheritsShares)
        {
            PrivateFile.Write(set, offer.ShareSet!);
        }

        return wanted with
        {
            RootOfTrust = root,
            Address = IPAddress.Parse(list.Member.Address),
            Store = list.LocationWith(offer.Machines.Where(machine => machine.Stage != MachineStage.Leaving)),
            Options =
            [
                .. wanted.Options,
                .. offer.IsFipsMode && !wanted.Options.Contains("--fips-module") ? FipsFiles.OfMachine(layout)?.Options ?? [] : [],
                .. inheritsShares ? ["--share-set", set] : Array.Empty<string>(),
            ],
        };
    }

    private async Task<SentAdmission> ApplyAsync(MachineList list, HsmRecord hsm, JoinOffer offer, CancellationToken cancel)
    {
        var saved = Path.Combine(_files.Folder, "admission.json");
        if (layout.HasJoined(hsm.Id) && File.Exists(saved))
        {
            return SavedJson.Read(saved, JoinJson.Default.JoinAnswer)!.Admission!;
        }

        var (server, key) = offer.Endpoint is null ? (null, []) : new KmsFiles(layout).Prepare(hsm);
        var own = new Machine(name, hsm.Zone, list.Member.Address, await File.ReadAllTextAsync(_files.Certificate, cancel), list.Member.Store)
        {
            KmsServer = server,
        };
        var request = new JoinRequest(token.Text, own, await new RemoteJoining(layout, time).ApplyAsync(hsm, cancel), hsm.RootOfTrust, key);
        var (standstill, shown) = (new PollTimer(MaxStandstill, time), "");
        for (; ; await Task.Delay(TimeSpan.FromSeconds(0.5), time, cancel))
        {
            var answer = await StepAsync(request, cancel);
            if (answer.Admission is { } admission)
            {
                PrivateFile.Write(saved, JsonSerializer.Serialize(answer, JoinJson.Default.JoinAnswer));
                return admission;
            }

            if (answer.NeedsAdmins && !Waits)
            {
                throw PendingRequests.Waiting(answer.WaitsFor);
            }

            request = request with { IsOpen = request.IsOpen || answer.NeedsAdmins };
            if (answer.WaitsFor != shown)
            {
                progress.Line(
                    answer.NeedsAdmins
                        ? $"The {answer.WaitsFor}.{(shown is "" ? $" {PendingRequests.HowToApprove}" : "")}"
                        : $"Waiting: {answer.WaitsFor.TrimEnd('.')}."
                );
            }

            (standstill, shown) = (
                answer.NeedsAdmins || (answer.Machines is not null && answer.WaitsFor != shown) ? new(MaxStandstill + answer.CopyTime, time) : standstill,
                answer.WaitsFor
            );
            if (standstill.IsOver)
            {
                await ((Task)AskAsync("undo", request, cancel)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new RefusalException(
                    $"{name} has not joined: {shown.TrimEnd('.')}.",
                    "Correct that, and repeat the command. The approvals stay valid for a day."
                );
            }
        }
    }

    private async Task<JoinAnswer> StepAsync(JoinRequest request, CancellationToken cancel)
    {
        try
        {
            var answer = await AskAsync("join", request, cancel);
            if (answer.Machines is { } machines)
            {
                var list = MachineList.Require(layout);
                list.Keep(machines);
                using var etcd = MemberView.Connect(_files);
                var view = await MemberView.ReadAsync(etcd, machines, cancel);
                if (view.Voter is not null && (view.Find(request.Machine) is null || list.Member.Peers is null || !_files.IsTrustLoaded))
                {
                    await new OwnMember(layout, list, time).JoinAsync(etcd, request.Machine, machines, cancel);
                }
            }

            return answer;
        }
        catch (Exception passing) when (passing is DeploymentException or StoreAwayException)
        {
            // etcd takes one learner at a time, and only when all members have been connected for some seconds.
            var isUsual =
                passing.Message.Contains("too many learner", StringComparison.Ordinal)
                || passing.Message.Contains("unhealthy cluster", StringComparison.Ordinal);
            return new(isUsual ? "etcd is not ready for another member" : passing.Message);
        }
    }

    private Task<JoinAnswer> AskAsync(string path, JoinRequest request, CancellationToken cancel) =>
        _port.AskAsync(path, request, JoinJson.Default.JoinRequest, JoinJson.Default.JoinAnswer, cancel);

    private async Task<bool> AwaitServiceAsync(CancellationToken cancel)
    {
        await new SupervisorControl(layout, time).StartAsync(cancel);
        for (var poll = new PollTimer(MaxStandstill, time); ; await Task.Delay(TimeSpan.FromSeconds(0.5), time, cancel))
        {
            var list = MachineList.Require(layout);
            var own = Array.Find((await MachinesReader.ReadAsync(list, cancel)).Machines, machine => machine.Name == name);
            if (
                own is { Works: true }
                && new EndpointFiles(layout).Read() is not { AwaitsCertificate: true }
                && (own.Store != MachineStatus.Learner || list.Known.Length < 3)
            )
            {
                new EndpointSetup(layout, time).Follow();
                return true;
            }

            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"{name} is admitted, but does not serve yet: {own?.Trouble ?? "its member of etcd does not vote"}.",
                    OwnCommand.In(layout, "status")
                );
            }
        }
    }
}
