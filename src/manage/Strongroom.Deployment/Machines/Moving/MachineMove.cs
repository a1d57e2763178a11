using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.XksServing;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Machines.Moving;

/// <summary>
/// Gives this machine another address. It keeps its HSM and its KMS server, so no key is replaced and no login ends. The old address may be gone already.
/// </summary>
public sealed class MachineMove(Layout layout, IPAddress address, IHsmCommands commands, IProgress<ProgressReport> progress)
{
    internal const string Command = InterruptedMove.Command;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan ServesWithin = TimeSpan.FromMinutes(3);

    private readonly NextIdentity _next = new(MachineList.Require(layout).Files);

    /// <summary>Whether to wait for the admins' approvals, instead of refusing.</summary>
    public bool Waits { get; init; }

    // The steps change strongroom.json, so this is read each time.
    private MachineList List => MachineList.Require(layout);

    private Machine Own => List.Own ?? throw new RefusalException("This machine is not in the list of machines.", OwnCommand.In(layout, "status"));

    private Machine[] Others => Array.FindAll(List.Known, machine => machine.Name != List.Member.Name);

    private string FormerAddress => _next.Addresses!.Value.From;

    public async Task RunAsync(CancellationToken cancel)
    {
        // If the old address still works, the machine stays there until all checks and approvals have passed.
        // Otherwise, the HSM moves first, because the approval request needs it.
        // A cluster's only machine also moves its etcd member first, because the HSM needs the store.
        var member = new MemberMove(layout, _next, address, Time);
        var awaitAdmins = Ensure("wait for the admins", AwaitApprovalsAsync, id: "await-admins");
        ProcedureStep[] soleMachineSteps =
        [
            Change("move the member of etcd", member.MoveSoleAsync, id: "move-member"),
            .. CreateServiceMoveSteps(),
            awaitAdmins.Unless(IsCommittedAsync).WithoutLock(),
            Change("store the new address", CommitAsync, id: "store-address"),
        ];
        ProcedureStep[] clusterSteps =
        [
            .. CreateServiceMoveSteps("-first").Select(step => step.Unless(async stop => ServesAtOldAddress() || await IsCommittedAsync(stop))),
            // A repeated run reads the approvals through the HSM, so the HSM must serve.
            Ensure("wait for the HSM", UnsealAsync, id: "unseal-first").Unless(async stop => !_next.IsInUse || await IsCommittedAsync(stop)),
            awaitAdmins.Unless(IsCommittedAsync).WithoutLock(),
            Ensure("check the other machines", RequireOthersReadyAsync, id: "check-others").Unless(() => _next.IsInUse),
            Change("take the member out of etcd", member.LeaveAsync, id: "leave").Unless(IsCommittedAsync),
            // After the commit, the HSM can't serve before it has the new certificate.
            .. CreateServiceMoveSteps().Select(step => step.Unless(IsCommittedAsync)),
            Change("store the new address", CommitAsync, id: "store-address").Unless(IsCommittedAsync),
            Change("install the new certificate", member.SwitchAsync, id: "install-certificate"),
        ];
        ProcedureStep[] changes =
        [
            Prepare("create a certificate for the new address", () => _next.Create(List.Member, address), id: "create-certificate")
                .Unless(() => _next.Addresses?.To == address.ToString()),
            Ensure("wait for the admins at the old address", AwaitApprovalsAsync, id: "await-admins-first").Unless(HasLeftOldAddress).WithoutLock(),
            Ensure("check the address again", CheckAfterWaitAsync, id: "check-again"),
            .. Others is [] ? soleMachineSteps : clusterSteps,
        ];
        ProcedureStep[] steps =
        [
            Check("check the address", CheckAsync),
            Change("undo an earlier change of the address", UndoEarlierMoveAsync, id: "undo")
                .Unless(() => _next.Addresses?.To is not { } earlier || earlier == address.ToString()),
            .. changes.Select(UnlessMoved),
            Change("finish the change", _next.Delete, id: "finish").Unless(() => _next.Addresses is null),
            Ensure("unseal the HSM", UnsealAsync, id: "unseal"),
            Ensure("wait until this machine serves", AwaitServingAsync, id: "await-service").WithoutLock(),
        ];
        string[] options = [address.ToString()];
        var procedure = new Procedure(Command, steps) { Cluster = List.Cluster.Cluster, OptionsToContinue = options };
        await new ProcedureRunner(layout, progress, Time).RunAsync(procedure, cancel);
        progress.Done($"{List.Member.Name} serves at {address}");
        if (Others is [])
        {
            progress.Warning("Clients and admins on other computers know only the old address. Write a new bundle:");
            progress.Command(OwnCommand.In(layout, "bundle create", "--out", "new.bundle"));
            progress.Line("Then each of them adds `--update-from new.bundle` to `strongroom connect` or `strongroom approve`.");
            return;
        }

        progress.Line("Next, give the load balancer the new address. Programs that use the HSMs directly find it by themselves.");
        progress.Command(OwnCommand.In(layout, "config haproxy"));
    }

    // Makes a step count as done once the move is complete. Another run may complete it while this run waits.
    private ProcedureStep UnlessMoved(ProcedureStep step)
    {
        async Task<bool> IsStepDoneAsync(CancellationToken cancel) => step.IsDone is not null && await step.IsDone(cancel);
        return step.Unless(async cancel => HasMoved() || await IsStepDoneAsync(cancel));
    }

    private bool HasMoved() => List.Member.Address == address.ToString() && !_next.IsInUse;

    private bool HasLeftOldAddress() => _next.IsInUse || !ServesAtOldAddress();

    private bool ServesAtOldAddress() =>
        ListenAddress.IsOwn(IPAddress.Parse(FormerAddress)) && ListHsmsAt(FormerAddress).All(hsm => HsmSettings.ReadAddress(layout, hsm.Id) == FormerAddress);

    private ProcedureStep[] CreateServiceMoveSteps(string idEnding = "") =>
        [
            Change("move the endpoint", () => MoveEndpoint(FormerAddress, address), id: $"move-endpoint{idEnding}"),
            Change("move the HSM", cancel => MoveHsmsAsync(FormerAddress, address, cancel), id: $"move-hsm{idEnding}"),
        ];

    // Moves the endpoint and the HSMs back from the target of an earlier run. Admins may have rejected that address.
    private async Task UndoEarlierMoveAsync(CancellationToken cancel)
    {
        var (former, earlierTarget) = _next.Addresses!.Value;

        // If the machine already has that address, the earlier move finished. Only its files remain to be deleted.
        if (earlierTarget != List.Member.Address)
        {
            MoveEndpoint(earlierTarget, IPAddress.Parse(former));
            await MoveHsmsAsync(earlierTarget, IPAddress.Parse(former), cancel, skipsRestart: former != address.ToString());

            // Only an admin's signature can end a request.
            var code = OperationTexts.Code(DescribeMove(earlierTarget));
            progress.Line($"A request for {earlierTarget} has no effect now. If it is open, an admin can end it:");
            progress.Command($"strongroom approve --key NAME.key --reject {code}");
        }

        _next.Delete();
    }

    private async Task CheckAsync(CancellationToken cancel)
    {
        if (_next is { IsInUse: true, Addresses.To: var begunTarget } && begunTarget != address.ToString())
        {
            throw new RefusalException(
                $"This machine's change to {begunTarget} has not finished. Finish it first:",
                OwnCommand.In(layout, Command, begunTarget)
            );
        }

        ListenAddress.RequireOwn(address);
        HsmAddress.RequireReachable(List.Cluster, address);
        if (Array.Find(Others, machine => machine.Address == address.ToString()) is { } other)
        {
            throw new RefusalException($"{address} is the address of the machine {other.Name}.");
        }

        await OwnService.RequireAsync(layout, Time, cancel);
        await new SupervisorControl(layout, Time).StartAsync(cancel);
        if (!_next.IsInUse && List.Member.Address != address.ToString())
        {
            bool MustMove(HsmRecord hsm) => HsmSettings.ReadAddress(layout, hsm.Id) != address.ToString();
            if (ListHsmsAt(List.Member.Address).Any(MustMove))
            {
                HsmAddress.Check(address, DeploymentFile.Read(layout).Hsms.Select(other => other.Address).ToHashSet());
            }

            await RequireOthersReadyAsync(cancel);
        }
    }

    // Repeats the checks, because the admins may have taken hours to approve, and the next steps stop this machine.
    private async Task CheckAfterWaitAsync(CancellationToken cancel)
    {
        if (_next.Addresses?.To != address.ToString())
        {
            throw new RefusalException("Another command has chosen another address for this machine meanwhile.", OwnCommand.In(layout, "status"));
        }

        if (!HasLeftOldAddress())
        {
            ListenAddress.RequireOwn(address);
            await RequireOthersReadyAsync(cancel);
        }
    }

    // All other machines must be ready, for two reasons. Each restarts its etcd member to trust the new certificate.
    // And etcd needs a majority while this machine is away.
    private async Task RequireOthersReadyAsync(CancellationToken cancel)
    {
        using var etcd = MemberView.Connect(List.Files);
        var view = await MemberView.ReadAsync(etcd, List.Known, cancel);
        foreach (var other in Others)
        {
            if (await MachinePort.FindStateWithRetryAsync(other, cancel) is not { CanServe: true } || !view.IsVoting(other))
            {
                throw new RefusalException(
                    $"The address can change only while all other machines serve and vote in etcd, and {other.Name} does not.",
                    $"Start it or remove it. If the cluster has only two machines, add a third first.\n{OwnCommand.In(layout, "status")}"
                );
            }
        }
    }

    private HsmRecord[] ListHsmsAt(string place) => [.. new ClusterControl(layout).Hsms(List.Cluster).Where(hsm => hsm.Address == place)];

    private void MoveEndpoint(string from, IPAddress to)
    {
        var files = new EndpointFiles(layout);
        new XksSetup(layout, Time).Move(IPAddress.Parse(from), to);
        if (files.Read()?.Address != from)
        {
            return;
        }

        new EndpointSetup(layout, Time).Move(to, keepsCertificate: files.HasInstalledCertificate);
        if (files.HasInstalledCertificate)
        {
            progress.Warning(
                $"The endpoint's certificate is from your own CA. If clients use its IP address, install one for {to} with `strongroom endpoint certificate install`."
            );
        }
    }

    // Rewrites hsm.json, and restarts each HSM that needs it. With skipsRestart, a later step does the restarts.
    private async Task MoveHsmsAsync(string from, IPAddress to, CancellationToken cancel, bool skipsRestart = false)
    {
        var movedCluster = List.Cluster with { Member = List.Member with { Address = to.ToString() } };
        var store = new MachineList(layout, movedCluster).StoreLocationWith(Others);
        foreach (var hsm in new ClusterControl(layout).Hsms(List.Cluster))
        {
            HsmSettings.WriteStore(layout, hsm.Id, store);
            if (HsmSettings.ReadAddress(layout, hsm.Id) == from)
            {
                HsmSettings.WriteAddress(layout, hsm.Id, to);
            }

            if (skipsRestart)
            {
                continue;
            }

            var status = await new StatusReader(layout, Time).ReadHsmAsync(hsm.Hsm, cancel);
            if (!status.IsServing || status.NextAddress is not null)
            {
                await RestartAsync(hsm, cancel);
            }
        }
    }

    // Restarts each HSM that is sealed or down, because the restart asks a person to unseal it.
    // An HSM can be sealed here if the machine has rebooted since an earlier run.
    private async Task UnsealAsync(CancellationToken cancel)
    {
        foreach (var hsm in new ClusterControl(layout).Hsms(List.Cluster))
        {
            var status = await new Readiness(layout, Time) { GivesUp = true }.StartOneAsync(hsm.Hsm, cancel);
            if (status.State is HsmRunState.Sealed or HsmRunState.Down)
            {
                await RestartAsync(hsm, cancel);
            }
        }
    }

    private Task RestartAsync(HsmRecord hsm, CancellationToken cancel) =>
        new HsmRestart(layout, commands, progress, Time, showStatus: _ => { }).RestartAsync(hsm, cancel);

    private async Task AwaitApprovalsAsync(CancellationToken cancel)
    {
        // The empty change only reads the records. If the cluster has no quorum policy, the move needs no approval.
        var records = new ClusterRecords(layout, List.Cluster.Cluster).Change(unchanged => unchanged);
        if (ClusterRecords.HasQuorum(records))
        {
            var isUnknownToAdmins = Others is [] && HasLeftOldAddress();
            var requests = new PendingRequests(layout, List.Cluster) { NewAddress = isUnknownToAdmins ? address : null };
            await requests.AwaitAsync(DescribeMove(address.ToString()), Waits, progress, Time, cancel);
        }
    }

    private string DescribeMove(string to) => MachineOperationTexts.Move(List.Member.Name, FormerAddress, to, MachinePort.PinOf(_next.Certificate));

    // Whether the list of machines has this machine's new certificate. Once it does, etcd refuses the old certificate,
    // and this machine may be unable to read the list. In that case, the other machines are asked.
    private async Task<bool> IsCommittedAsync(CancellationToken cancel)
    {
        if (!_next.IsInUse)
        {
            return false;
        }

        if (List.TryRead() is { } machines)
        {
            return machines.Any(machine => machine.Certificate == _next.Certificate);
        }

        var states = await Task.WhenAll(Others.Select(other => MachinePort.FindStateWithRetryAsync(other, cancel)));
        return states.Any(state => state?.Trusts.Contains(MemberFiles.HashOf(_next.Certificate)) == true);
    }

    private async Task CommitAsync(CancellationToken cancel)
    {
        // The local etcd member has just stopped, or restarted if it is the only one. Wait until the list is readable.
        await new PollTimer(ServesWithin, Time).WaitUntilAsync(() => List.TryRead() is not null, cancel);

        Machine Move(Machine own) => own with { Address = address.ToString(), Certificate = _next.Certificate };
        List.Change(all => all.Select(machine => machine.Name == List.Member.Name ? Move(machine) : machine));
    }

    private async Task AwaitServingAsync(CancellationToken cancel)
    {
        if (await MachinePort.FindStateAsync(Own, cancel) is not { CanServe: true })
        {
            await new SupervisorControl(layout, Time).RestartAsync(Processes.ServersProgram.Name, cancel);
        }

        using var etcd = MemberView.Connect(List.Files);
        var poll = new PollTimer(ServesWithin, Time) { Interval = TimeSpan.FromSeconds(1) };
        if (!await poll.WaitUntilAsync(ServesAsync, cancel))
        {
            throw new RefusalException($"This machine has the address {address} now, but does not serve yet.", OwnCommand.In(layout, "status"));
        }

        async Task<bool> ServesAsync()
        {
            var view = await MemberView.ReadAsync(etcd, List.Known, cancel);
            var isMemberReady = view.IsVoting(Own) || (Own.IsSecond && view.HasCaughtUp(Own));
            return isMemberReady && await MachinePort.FindStateAsync(Own, cancel) is { CanServe: true };
        }
    }
}
