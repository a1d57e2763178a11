using System.Net;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>
/// The procedure of <c>strongroom join</c>, on the new machine. It gets an HSM, a member of etcd and the servers. The token only lets it apply: admins approve
/// the request, and one of them certifies the HSM. <see cref="MachineAdmission"/> is the side of the inviting machine.
/// </summary>
/// <param name="inviter">The address of the machine that has created the token.</param>
/// <param name="wanted">By default, the HSM gets the inviter's root of trust, and the address from which this machine reaches the inviter.</param>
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
    private static readonly TimeSpan ServesWithin = TimeSpan.FromMinutes(2);

    private readonly NewMachineChecks _checks = new(layout, inviter, token, name, wanted, time);
    private readonly JoinFiles _files = new(layout, token.Cluster);
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);
    private readonly HsmApplicant _applicant = new(layout, time);

    // Earlier steps set these for later ones.
    private (JoinOffer Offer, IPAddress Address) _invitation;
    private HsmRunState _stateAtStart;

    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    internal Procedure Procedure =>
        new(
            "join",
            [
                Check("check that the folder has no other cluster", _checks.RequireOwnFolderAsync),
                Check("check the token, the versions, the clocks and the ports", AskInviterAsync).Unless(HasIdentity),
                Prepare("create this machine's identity", CreateIdentity, id: "create-identity").Unless(HasIdentity),
                Prepare("create the HSM", CreateHsmAsync, id: "create-hsm").Unless(() => Hsms is not []),
                Ensure("start and unseal the HSM", StartHsmAsync, id: "start-hsm"),
                // This machine repeats its request until the admins have approved it and all machines work. The inviter then lists the machine, and the members of
                // etcd restart in turn to trust it. This machine starts its own member, which copies the store as a learner. Only then does the inviter admit the
                // HSM and the KMS server. Between the approvals and the admission, a join that stalls is undone.
                Change("get admitted by the admins", RequestAdmissionAsync, id: "admission").Unless(() => HasClusterKeys() || HasUsedAdmission()),
                Change("give the cluster's keys to the HSM", cancel => _applicant.JoinAsync(Hsms[0], _files.ReadAdmission()!, cancel), id: "join")
                    .Unless(HasClusterKeys),
                Ensure("write the files for clients", cancel => ClientFiles.WriteMissingAsync(layout, Machines.Cluster, cancel), id: "client-files"),
                Change("create the endpoint and the KMS server", CreateServers, id: "create-servers")
                    .Unless(() => _files.ReadOffer().Endpoint is null || new KmsFiles(layout).Read() is not null),
                // In the background, EtcdMemberKeeper promotes the learner to a voter, and the KMS server fetches the users and the endpoint's CA.
                Ensure("wait until this machine serves", AwaitServiceAsync, id: "await-service")
                    .Reporting(() => $"{name} has joined {token.Cluster}. It serves at {Address}"),
                Ensure("copy the settings of the backup repository", () => new SharedSettings(layout).InheritRepositories(), id: "copy-repository"),
            ]
        )
        {
            Cluster = token.Cluster.Value,
            KeptOptions = [.. KeptOption.ForNames(HasIdentity, "--machine", "--address"), .. KeptOption.OfNewHsm(() => HasIdentity() && Hsms is not [])],

            // `status` and the log print these options, so the token is left out.
            OptionsToContinue = [$"{inviter}", .. PlaceOptions, .. RootOption, .. wanted.Options, "--token", "TOKEN"],
        };

    private string[] PlaceOptions => ["--zone", wanted.Zone, "--machine", name, .. AddressOption];

    private string[] AddressOption => wanted.Address is { } address ? ["--address", $"{address}"] : [];

    private string[] RootOption => wanted.RootOfTrust is { } root ? ["--root-of-trust", root] : [];

    private MachineList Machines => MachineList.Require(layout);

    private IPAddress Address => IPAddress.Parse(Machines.Member.Address);

    private HsmRecord[] Hsms => new ClusterControl(layout).Hsms(Machines.Cluster);

    public Task RunAsync(CancellationToken cancel) => new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);

    private bool HasIdentity() => MachineList.Find(layout) is not null;

    private bool HasUsedAdmission() => layout.HasJoined(Hsms[0].Id) && _files.ReadAdmission() is not null;

    // The cluster's mode comes with the admission, and is recorded when the HSM has joined.
    private bool HasClusterKeys() => _stateAtStart != HsmRunState.Blank && Machines.Cluster.Mode != DeployedCluster.UnknownMode;

    private async Task AskInviterAsync(CancellationToken cancel)
    {
        _invitation = await _checks.AskInviterAsync(cancel);
        var distance = await RoundTrip.DescribeAsync(_invitation.Offer.Machines, cancel);
        if (distance is { IsTooFar: true })
        {
            progress.Warning($"The machines are far apart: {distance.Value.Text}. {RoundTrip.WhenTooFar}");
        }
        else if (distance is not null)
        {
            progress.Done(distance.Value.Text);
        }
    }

    private void CreateIdentity()
    {
        var (offer, address) = _invitation;
        layout.Create();
        new MemberFiles(layout, token.Cluster).CreateIdentity(name, address);
        _files.Write(offer);
        var cluster = new DeployedCluster(token.Cluster.Value, DeployedCluster.UnknownMode, time.GetUtcNow());
        DeploymentFile.Change(layout, cluster, entry => entry with { Member = new(name, address.ToString(), offer.Machines[0].Store) });
    }

    // By default, the new HSM gets the inviting HSM's root of trust and share set, so the same people unseal both.
    private async Task CreateHsmAsync(CancellationToken cancel)
    {
        var offer = _files.ReadOffer();
        var root = wanted.RootOfTrust ?? offer.RootOfTrust;
        List<string> options = [.. wanted.Options];
        if (offer.IsFipsMode && !options.Contains("--fips-module"))
        {
            options.AddRange(FipsFiles.OfMachine(layout)?.Options ?? []);
        }

        var usesShares = root is not (RootsOfTrust.InFile or RootsOfTrust.Passphrase);
        if (offer.ShareSet is not null && usesShares && !options.Contains("--share-set"))
        {
            options.AddRange("--share-set", _files.WriteShareSet(offer.ShareSet));
        }

        var store = Machines.StoreLocationWith(offer.Machines.Where(machine => machine.Stage != MachineStage.Leaving));
        await _provisioner.CreateAsync(Machines.Cluster, wanted with { RootOfTrust = root, Address = Address, Store = store, Options = options }, cancel);
    }

    private async Task StartHsmAsync(CancellationToken cancel) =>
        _stateAtStart = await _provisioner.StartAsync(Hsms[0], "and repeat this command", cancel, unsealsFromPipe: true);

    private async Task RequestAdmissionAsync(CancellationToken cancel)
    {
        var hsm = Hsms[0];
        var member = Machines.Member;
        var (server, serverKey) = _files.ReadOffer().Endpoint is null ? (null, []) : new KmsFiles(layout).PrepareJoin(hsm);
        var own = new Machine(name, hsm.Zone, member.Address, Machines.Files.ReadCertificate(), member.Store) { KmsServer = server };
        var request = new JoinRequest(token.Text, own, await _applicant.ApplyAsync(hsm, cancel), hsm.RootOfTrust, serverKey);
        var dialogue = new JoinDialogue(layout, new MachinePort(inviter, token.Pin), progress, time);
        _files.Write(await dialogue.RunAsync(request, Waits, cancel));
    }

    private void CreateServers() => _applicant.CreateServers(Hsms[0], _files.ReadOffer().Endpoint!, Address);

    private async Task AwaitServiceAsync(CancellationToken cancel)
    {
        await new SupervisorControl(layout, time).StartAsync(cancel);
        var poll = new PollTimer(ServesWithin, time);
        var obstacle = await poll.ReadUntilAsync(() => FindObstacleAsync(cancel), cause => cause is null, cancel);
        if (obstacle is not null)
        {
            throw new RefusalException($"{name} is admitted, but does not serve yet: {obstacle}.", OwnCommand.In(layout, "status"));
        }

        new EndpointSetup(layout, time).SyncWithRecords();
    }

    // Returns why this machine does not serve yet, or null if it does.
    private async Task<string?> FindObstacleAsync(CancellationToken cancel)
    {
        var own = Array.Find((await MachinesReader.ReadAsync(Machines, cancel)).Machines, machine => machine.Name == name);
        if (own is not { Works: true })
        {
            return own?.Trouble ?? "the list of machines lacks it";
        }

        // The second machine stays a learner until there is a third.
        if (own.Store == MachineStatus.Learner && Machines.Known.Length >= 3)
        {
            return "its member of etcd does not vote";
        }

        var awaitsCertificate = new EndpointFiles(layout).Read() is { AwaitsCertificate: true };
        return awaitsCertificate ? EndpointStatus.AwaitsCertificate : null;
    }
}
