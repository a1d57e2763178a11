using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Machines.Removing;

/// <summary>
/// The procedure of <c>strongroom machine delete</c>: takes other machines out of the cluster, and replaces the keys that they knew. Its progress is in the
/// cluster's list of machines instead of this machine's journal, so every machine shows it and can continue it.
/// </summary>
public sealed class MachineRemoval(Layout layout, IReadOnlyCollection<string> names, IProgress<ProgressReport> progress, TimeProvider time)
{
    internal const string EndLoginsStep = "To end all login tickets, run `strongroom cluster key rotate --end-logins`.";

    internal const string TheftSteps =
        "The thief has the files of that machine. Replace what clients hold, in this order: the endpoints' CA, all access keys, the passwords of applications, Vault tokens, KMIP certificates, and the credentials for backups. If the thief can unseal its HSM, also replace the cluster's TLS key. docs/operate/incidents.md has the commands, under \"An HSM's disk is stolen\".";

    private const string RetirementSteps =
        "run `strongroom stop` there, and move its folder away. Keep that folder, because it has any logs that were not sent. The machine can join again with an empty folder. If somebody else may have it, follow \"An HSM's disk is stolen\" in docs/operate/incidents.md.";

    private static readonly TimeSpan StepWithin = TimeSpan.FromMinutes(2);

    private readonly ClusterControl _clusters = new(layout);

    // The first step sets these. The states are by the machines' names, and null for one that has not answered.
    private MachineList _list = null!;
    private Machine[] _leaving = [];
    private Dictionary<string, MachineState?> _states = [];

    // The machines for which --stolen may have come too late. An HSM that leaves with a receipt ends no login ticket.
    private HashSet<string> _mayKeepTickets = [];

    // The command runs this procedure again after passwords or a token file have approved it.
    private bool _hasWarned;

    private bool _hasBackup;

    /// <summary>Whether somebody else may control the machines. Then their word that they have destroyed their keys does not count.</summary>
    public bool IsStolen { get; init; }

    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    internal Procedure Procedure =>
        new(
            "machine delete",
            [
                Check("find the machines", FindMachinesAsync).WithoutLock(),
                Check("check that the others have a majority", RequireMajorityAsync).Unless(AreUntrusted).WithoutLock(),
                Check("get the admins' approvals", AwaitApprovalsAsync).Unless(AreUntrusted).WithoutLock(),
                Check("check the majority again", RequireMajorityAsync).Unless(AreUntrusted),
                Change("mark the machines", MarkAsBeingRemovedAsync).Unless(AreUntrusted),
                // The HSMs go first. Without them, a machine can't read the list of machines, so it does not add its member again.
                Change("remove their HSMs, and replace the cluster key", WithdrawHsmsAsync).Unless(AreUntrusted),
                Change("withdraw their KMS servers", WithdrawKmsServersAsync).Unless(AreUntrusted),
                Change("remove their members of etcd", RemoveMembersAsync).Unless(AreUntrusted),
                Ensure("wait until etcd refuses their certificates", AwaitRestartsAsync).WithoutLock(),
                Change("replace the KMS's keys", ReplaceKmsKeysAsync).WithoutLock(),
                Ensure("make a backup", BackUpAsync).WithoutLock(),
                // This is last, because only the list shows that the removal is unfinished.
                Change("take them off the list of machines", MarkAsRemoved).WithoutLock(),
            ]
        );

    private KmsKeyChange KmsKeys => new(layout, _list.Cluster, progress, time);

    // The machines that etcd still trusted when this run began.
    private Machine[] StillTrusted => Array.FindAll(_leaving, machine => machine.Stage != MachineStage.Leaving);

    private string Names => string.Join(" and ", names);

    public async Task RunAsync(CancellationToken cancel)
    {
        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        Array.ForEach(_leaving, machine => progress.Done($"{machine.Name} is removed"));
        ReceiverBacklog.Report(layout, _list.Cluster.Cluster, Names, progress);
        var balancerStep =
            $"Take {string.Join(" and ", _leaving.Select(machine => machine.Address))} out of the load balancer. `strongroom config haproxy` prints the new configuration.";
        if (_mayKeepTickets.Count > 0)
        {
            throw new RefusalException(
                $"Login tickets may still be valid, because the HSMs of {string.Join(" and ", _mayKeepTickets)} may have left the cluster before --stolen took effect.",
                $"{EndLoginsStep}\n{TheftSteps}\n{balancerStep}"
            );
        }

        if (Array.Exists(_leaving, CountsAsStolen))
        {
            progress.Line(TheftSteps);
        }
        else if (_hasBackup)
        {
            progress.Line($"If a removed machine still exists, {RetirementSteps}");
        }
        else
        {
            progress.Warning($"The last logs of {Names} were probably not sent either, because they go to the same repository as the backup.");
            progress.Line(
                $"Keep a removed machine running until the repository works, and `strongroom trail list` here shows its last calls. Only then {RetirementSteps}"
            );
        }

        progress.Line(balancerStep);
    }

    /// <summary>Returns the operations that admins approve for a machine's removal, one in each line.</summary>
    internal static string OperationsOf(Machine machine, DeployedCluster cluster, bool isStolen) =>
        string.Join(
            '\n',
            [
                MachineOperationTexts.Remove(machine.Name, machine.Address, MachinePort.PinOf(machine.Certificate)),
                .. machine.Hsms.Select(hsm => OperationTexts.WithdrawHsm(hsm, cluster.Cluster)),
                .. machine.KmsServer is { } server ? [OperationTexts.WithdrawKmsServer(server)] : Array.Empty<string>(),
                .. isStolen ? [MachineOperationTexts.TreatAsStolen(machine.Name)] : Array.Empty<string>(),
            ]
        );

    /// <summary>Says why a machine that stays keeps the removal from finishing. Returns null if nobody needs to act.</summary>
    internal static string? DescribeObstacle(string name, MachineState? state) =>
        state switch
        {
            null => $"{name} does not answer, and the removal finishes only when it serves. On {name}, run: strongroom status",
            { FollowsRecords: true } => null,
            { Hsm: "sealed" } => $"{name} is sealed, and the removal finishes only when it serves. On {name}, run: strongroom unseal",
            _ => $"The HSM of {name} is not active, and the removal finishes only when it serves. On {name}, run: strongroom status",
        };

    private static bool HasAnyOfHsms(Machine machine, string[] hsms) => machine.Hsms.Intersect(hsms).Any();

    private bool AreUntrusted() => StillTrusted is [];

    private bool CountsAsStolen(Machine machine) => IsStolen || machine.IsStolen;

    // Reads the current list, because another run with --stolen may have marked the machine and then been killed.
    private bool IsMarkedAsStolen(Machine machine) => Array.Exists(_list.Read(), listed => listed.Certificate == machine.Certificate && listed.IsStolen);

    private bool CanErase(Machine machine) => !CountsAsStolen(machine) && _states[machine.Name] is { Hsm: MachineState.Active };

    private async Task FindMachinesAsync(CancellationToken cancel)
    {
        _list = MachineList.Require(layout);
        var machines = _list.Read();
        var named = Array.FindAll(machines, machine => names.Contains(machine.Name));

        // Accept former machines too, because an interrupted run may have removed some of the named ones.
        Machine[] presentOrFormer = named is [] ? [] : [.. named, .. _list.ReadFormer()];
        if (names.Except(presentOrFormer.Select(machine => machine.Name)).FirstOrDefault() is { } unknown)
        {
            throw new RefusalException(
                $"The cluster has no machine {unknown}. It has: {string.Join(", ", machines.Select(row => row.Name))}.",
                IsStolen ? $"If it was removed without --stolen, its login tickets may still be valid. {EndLoginsStep}\n{TheftSteps}" : null
            );
        }

        if (names.Contains(_list.Member.Name))
        {
            throw new RefusalException($"{_list.Member.Name} is this machine.", "Run the command on a machine that stays.");
        }

        // Silent machines go first, so that etcd keeps its majority in between.
        var questions = machines.Select(async row => (row.Name, await MachinePort.FindStateAsync(row, cancel)));
        _states = (await Task.WhenAll(questions)).ToDictionary();
        _leaving = [.. named.OrderBy(machine => _states[machine.Name] is not null)];
        bool HasTheftMark(string name) => presentOrFormer.First(machine => machine.Name == name).IsStolen;
        _mayKeepTickets = [.. names.Where(name => IsStolen && !HasTheftMark(name))];
    }

    private async Task RequireMajorityAsync(CancellationToken cancel)
    {
        var machines = _list.Read();
        var staying = Array.FindAll(machines, machine => !names.Contains(machine.Name));
        await MachinesReader.RequireDiskRoomAsync(staying, cancel);
        using var etcd = MemberView.Connect(_list.Files);
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        var voters = Array.FindAll(staying, machine => view.Find(machine) is { IsLearner: false });
        var keepsMajority = view.Voter is not null && voters.Count(view.IsVoting) > voters.Length / 2;
        if (!keepsMajority)
        {
            throw new RefusalException(
                $"Without {Names}, etcd would have no working majority.",
                view.Voter is not null && voters is []
                    ? "It has the only vote. Join a third machine first."
                    : "Repair or remove the machines that don't answer first. `strongroom status` names them."
            );
        }
    }

    // Waits until admins have approved one request per machine. A machine destroys its keys only if it finds its own
    // request. All requests are opened first, so that admins can approve them together.
    private async Task AwaitApprovalsAsync(CancellationToken cancel)
    {
        var requests = new PendingRequests(layout, _list.Cluster);
        var hsms = await ListHsmsAsync(cancel);

        // An earlier run may have reported a theft. Until admins approve it, only its open request shows that.
        foreach (var machine in StillTrusted.Where(machine => !CountsAsStolen(machine) && HasAnyOfHsms(machine, hsms)))
        {
            if (await requests.FindAsync(OperationsOf(machine, _list.Cluster, isStolen: true), cancel) is { } request)
            {
                throw new RefusalException(
                    $"Request {request.Number} already asks to remove {machine.Name} as stolen.",
                    "Repeat the command with --stolen. If the machine is not stolen, an admin must reject that request first."
                );
            }
        }

        if (!_hasWarned)
        {
            _hasWarned = true;
            WarnOfEffects(hsms);
        }

        // Withdrawing a stolen HSM ends all login tickets. If an earlier run without --stolen has withdrawn the HSMs,
        // this run can't do that, and reuses the earlier request.
        bool CanEndTickets(Machine machine) => !machine.IsBeingRemoved || HasAnyOfHsms(machine, hsms);
        var operations = Array.ConvertAll(StillTrusted, machine =>
            OperationsOf(machine, _list.Cluster, isStolen: machine.IsStolen || (IsStolen && CanEndTickets(machine)))
        );
        // AwaitAsync, below, opens the first request.
        foreach (var laterOperation in operations[1..])
        {
            var opened = await requests.OpenAsync(laterOperation, question: "", QuorumService.Cluster, cancel);
            if (PendingRequests.DescribeWait(opened) is { } text)
            {
                progress.Line($"The {text}.");
            }
        }

        foreach (var operation in operations)
        {
            await requests.AwaitAsync(operation, Waits, progress, time, cancel);
        }
    }

    private void WarnOfEffects(string[] hsms)
    {
        foreach (var machine in StillTrusted.Where(machine => !CanErase(machine) && HasAnyOfHsms(machine, hsms)))
        {
            progress.Warning(
                $"{machine.Name} can't prove that its keys are destroyed, so all login tickets end. Programs get a new ticket with their next calls. An idle program that loses its connection before that must log in again."
            );
        }

        progress.Warning("The other members of etcd restart in turn, which can delay calls by a few seconds. Temporary AWS credentials end.");

        // This is only a warning, because a stolen machine must lose its access at once.
        foreach (var staying in _list.Read().Where(machine => machine.Stage == MachineStage.Member && !names.Contains(machine.Name)))
        {
            if (DescribeObstacle(staying.Name, _states.GetValueOrDefault(staying.Name)) is { } obstacle)
            {
                progress.Warning(obstacle);
            }
        }
    }

    // Marks each machine as being removed. The same transaction checks that this machine is not marked itself, so two
    // machines can't remove each other.
    private async Task MarkAsBeingRemovedAsync(CancellationToken cancel)
    {
        var hsms = await ListHsmsAsync(cancel);
        foreach (var leaving in StillTrusted)
        {
            // Later runs take IsStolen to mean that login tickets end. They end only if an HSM is withdrawn.
            var marksTheft = IsStolen && HasAnyOfHsms(leaving, hsms);
            var isTheftMarkedInTime = false; // Set in the lambda below.
            var marked = _list.Change(all =>
            {
                if (Array.Find(all, _list.IsOwn) is not { IsBeingRemoved: false, Stage: MachineStage.Member })
                {
                    throw new RefusalException(
                        $"{_list.Member.Name} is being removed itself, so {leaving.Name} was not removed.",
                        "Run the command on a machine that stays."
                    );
                }

                // --stolen comes too late if a run without it has marked the machine. That run may still be working.
                bool IsInTime(Machine machine) => machine.IsStolen || (marksTheft && !machine.IsBeingRemoved);
                isTheftMarkedInTime = Array.Exists(all, machine => IsLeaving(machine) && IsInTime(machine));
                return all.Select(machine => IsLeaving(machine) ? Mark(machine) : machine);
            });

            if (isTheftMarkedInTime)
            {
                _mayKeepTickets.Remove(leaving.Name);
            }

            // Another run may have marked it as stolen while this one waited for the admins.
            if (Array.Exists(marked, machine => IsLeaving(machine) && machine.IsStolen))
            {
                _leaving = Array.ConvertAll(_leaving, machine => IsLeaving(machine) ? machine with { IsStolen = true } : machine);
            }

            bool IsLeaving(Machine machine) => machine.Certificate == leaving.Certificate;
            Machine Mark(Machine row) => row with { IsBeingRemoved = true, IsStolen = row.IsStolen || marksTheft };
        }
    }

    private async Task WithdrawHsmsAsync(CancellationToken cancel)
    {
        foreach (var machine in StillTrusted)
        {
            foreach (var hsm in machine.Hsms.Intersect(await ListHsmsAsync(cancel)))
            {
                var takesReceipt = CanErase(machine) && !IsMarkedAsStolen(machine);
                var membership = new HsmMembership(layout, time);
                await membership.RemoveRemoteAsync(_list.Cluster, hsm, takesReceipt ? EraseAsync : null, PendingRequests.Credentials, cancel);

                if (!takesReceipt)
                {
                    // A withdrawal without a receipt ends all tickets of the cluster.
                    _mayKeepTickets.Clear();
                }
                else if (IsMarkedAsStolen(machine))
                {
                    // Another run has reported the theft meanwhile, and a withdrawal with a receipt ends no ticket.
                    _mayKeepTickets.Add(machine.Name);
                }

                progress.Done($"{hsm} {(takesReceipt ? "has destroyed its keys, and " : "")}is removed; the cluster has a new key");

                async Task<ReadOnlyMemory<byte>> EraseAsync() =>
                    await new MachinePort(machine).AskAsync("erase", hsm, MachineJson.Default.String, MachineJson.Default.ByteArray, cancel);
            }
        }

        _leaving = Array.ConvertAll(_leaving, machine => machine with { IsStolen = machine.IsStolen || IsMarkedAsStolen(machine) });
    }

    private Task WithdrawKmsServersAsync(CancellationToken cancel) =>
        KmsKeys.WithdrawAsync(StillTrusted.Select(machine => machine.KmsServer), PendingRequests.Credentials, cancel);

    private Task ReplaceKmsKeysAsync(CancellationToken cancel) =>
        KmsKeys.RunAsync(_leaving.Select(machine => machine.KmsServer), PendingRequests.Credentials, cancel);

    private async Task<string[]> ListHsmsAsync(CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(_list.Cluster, cancel);
        return [.. (await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms.Select(hsm => hsm.Hsm)];
    }

    // Removes the machines' etcd members, and only then marks the machines as leaving.
    // That mark makes the other etcd members restart.
    private async Task RemoveMembersAsync(CancellationToken cancel)
    {
        using var etcd = MemberView.Connect(_list.Files);
        for (var poll = new PollTimer(StepWithin, time); ; await poll.PauseAsync(cancel))
        {
            try
            {
                var machines = _list.Read();
                foreach (var machine in StillTrusted)
                {
                    var view = await MemberView.ReadAsync(etcd, machines, cancel);
                    await view.RemoveAsync(etcd, machine, machines, cancel);
                }

                Array.ForEach(StillTrusted, machine => _list.Change(machine, listed => listed with { Stage = MachineStage.Leaving }));
                return;
            }
            catch (Exception transient) when (transient is StoreAwayException or RefusalException { Problem: Problem.NotCommitted })
            {
                if (poll.IsOver)
                {
                    throw new RefusalException($"The member of etcd was not removed: {transient.Message}", "Repeat the command.", transient);
                }
            }
        }
    }

    private async Task AwaitRestartsAsync(CancellationToken cancel)
    {
        HashSet<string> shownObstacles = [];
        var poll = new PollTimer(StepWithin, time);
        while (await FindNotRestartedAsync(cancel) is [_, ..] late)
        {
            // Don't wait for machines that have answered neither at the start nor now.
            var areAway = late.All(machine => machine.State is null && _states.GetValueOrDefault(machine.Name) is null);
            if (areAway || poll.IsOver)
            {
                string[] stolenOption = IsStolen ? ["--stolen"] : [];
                var deleteTogether = OwnCommand.In(layout, "machine delete", [.. names, .. late.Select(machine => machine.Name), .. stolenOption]);
                throw new RefusalException(
                    $"The cluster no longer has {Names}, but etcd may still trust that certificate at {string.Join(", ", late.Select(machine => machine.Name))}.",
                    $"Start and unseal all machines, and repeat the command.{(areAway ? $" If those are lost too, run:\n{deleteTogether}" : "")}"
                );
            }

            foreach (var (name, state) in late)
            {
                if (DescribeObstacle(name, state) is { } obstacle && shownObstacles.Add(obstacle))
                {
                    progress.Warning(obstacle);
                }
            }

            await poll.PauseAsync(cancel);
        }

        Array.ForEach(_leaving, machine => progress.Done($"etcd has no member on {machine.Name}, and refuses its certificate"));
    }

    // Returns the machines that have not restarted their members with the present list.
    private async Task<(string Name, MachineState? State)[]> FindNotRestartedAsync(CancellationToken cancel)
    {
        var machines = _list.TryRead();
        var trust = machines is null ? null : MemberFiles.HashOf(MachineList.CertificatesOf(machines));
        var members = (machines ?? _list.Known).Where(machine => machine.Stage == MachineStage.Member);
        var answers = await Task.WhenAll(members.Select(async machine => (machine.Name, State: await MachinePort.FindStateAsync(machine, cancel))));
        bool HasRestarted(MachineState? state) => state is { IsBusy: false, Hsm: MachineState.Active } && state.Trust == trust;
        return Array.FindAll(answers, answer => !HasRestarted(answer.State));
    }

    private async Task BackUpAsync(CancellationToken cancel) =>
        _hasBackup = await new ManualBackups(layout).TryStoreAsync(_list.Cluster, progress, time, cancel);

    // Keeps each machine's record, marked with RemovedStore, so that it can't join again with an old approval.
    private void MarkAsRemoved()
    {
        foreach (var machine in _leaving)
        {
            var machines = _list.Change(machine, listed => listed with { Store = Machine.RemovedStore, Hsms = [], KmsServer = null });
            _list.SaveAndTrust(machines);
        }
    }
}
