using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>Asks all machines of a cluster for their state.</summary>
public static class MachinesReader
{
    // A working machine answers sooner, so its ports need no test.
    private static readonly TimeSpan TestPortsAfter = TimeSpan.FromSeconds(1);

    /// <summary>Asks a second time if a running part has not answered, because a busy machine can miss one deadline.</summary>
    public static Task<MachinesStatus> ReadAsync(MachineList list, CancellationToken cancel) => ReadAsync(list, TimeBudget.Unlimited, cancel);

    internal static async Task<MachinesStatus> ReadAsync(MachineList list, TimeBudget budget, CancellationToken cancel)
    {
        using var etcd = MemberView.Connect(list.Files);
        var first = await ReadOnceAsync(list, etcd, budget, cancel);
        var needsSecondTry = first.Observed.Any(MayHaveMissedDeadline) || first is { HasLeader: false, IsMajorityRunning: true };
        return needsSecondTry ? await budget.WaitOrFallBackAsync(ReadOnceAsync(list, etcd, budget, cancel), first) : first;
    }

    /// <summary>Throws if a machine's disk is full, because each must restart etcd and store new keys.</summary>
    /// <remarks>Machines that don't answer are ignored, so that they can't delay removing a stolen machine.</remarks>
    internal static Task RequireDiskRoomAsync(IEnumerable<Machine> machines, CancellationToken cancel) =>
        Task.WhenAll(
            machines.Select(async machine =>
            {
                if (await MachinePort.FindStateWithRetryAsync(machine, cancel) is { IsDiskFull: true })
                {
                    throw new RefusalException($"The disk of {machine.Name} is full.", "Free some space there, and repeat the command.");
                }
            })
        );

    // Whether a running machine's fault could be just a missed deadline, so that asking again may help.
    private static bool MayHaveMissedDeadline(ObservedMachine observed) =>
        observed is { Ports: PortState.Open, State: null or { Hsm: MachineState.WithoutStore } }
        || observed is { Ports: PortState.Open, State: { Hsm: MachineState.Active, Apis: MachineState.Failing } }
        || observed is { IsMemberRunning: true, Store: MachineStatus.Silent };

    private static async Task<MachinesStatus> ReadOnceAsync(MachineList list, IEtcdAdministrator etcd, TimeBudget budget, CancellationToken cancel)
    {
        var machines = list.Known;
        var clocks = MachineClocks.ReadAsync(list, cancel);
        var members = MemberView.ReadAsync(etcd, machines, cancel);
        var alarm = FindAlarmAsync(etcd, members, cancel);
        var others = machines.Where(machine => machine.Name != list.Member.Name);
        var observed = await Task.WhenAll(machines.Select(ObserveWithClockAsync));

        // While this machine changes its address, the others may already trust only its next certificate.
        var isMoving = new NextIdentity(list.Files).IsInUse;
        var own = Array.Find(observed, peer => peer.IsOwn);
        if (!isMoving && own is not null && IsTrustedByNoPeer(own.Machine, observed))
        {
            return MachinesStatus.OfRemoved(own.Machine);
        }

        return MachinesStatus.Of(observed, (await members).Spare, await budget.WaitOrFallBackAsync(alarm, null));

        async Task<ObservedMachine> ObserveWithClockAsync(Machine machine)
        {
            var seen = await ObserveAsync(machine, others, members, budget, cancel);
            return seen with { IsOwn = machine.Name == list.Member.Name, ClockFault = (await clocks).DescribeFault(machine.Name) };
        }
    }

    // Asks a machine for its state. If it or its member of etcd is silent, tests its ports to tell "busy" from "down".
    private static async Task<ObservedMachine> ObserveAsync(
        Machine machine,
        IEnumerable<Machine> others,
        Task<MemberView> members,
        TimeBudget budget,
        CancellationToken cancel
    )
    {
        var stateTask = MachinePort.FindStateAsync(machine, cancel);
        await Task.WhenAny(stateTask, Task.Delay(TestPortsAfter, cancel));
        var hasState = stateTask.IsCompletedSuccessfully && await stateTask is not null;
        if (hasState && DescribeMemberRole(machine, await members) != MachineStatus.Silent)
        {
            return new(machine, await stateTask, DescribeMemberRole(machine, await members));
        }

        var isSilentPeer = !hasState && others.Contains(machine);
        var reachedBy = isSilentPeer ? FindMachineThatReachesAsync(machine, others, cancel) : Task.FromResult<string?>(null);
        int[] portNumbers = hasState ? [MemberProgram.ClientPort, MachinePort.Port] : [MemberProgram.ClientPort, MachinePort.Port, HsmAddress.Port];
        var portStates = await Task.WhenAll(portNumbers.Select(port => MachinePort.KnockAsync(machine.Address, port, cancel)));
        var observed = new ObservedMachine(machine, await stateTask, DescribeMemberRole(machine, await members));
        if (observed.Store != MachineStatus.Silent)
        {
            return observed;
        }

        var mostOpen = portStates.Max();
        return observed with
        {
            Ports = mostOpen,
            IsMemberRunning = portStates[0] == PortState.Open, // etcd's client port
            ReachedBy = mostOpen == PortState.Open ? null : await budget.WaitOrFallBackAsync(reachedBy, fallback: null),
        };
    }

    // Asks the other machines whether they reach `machine`, and uses only the first answer.
    // Returns the name of the machine that answered, or null if it does not reach `machine` either.
    private static async Task<string?> FindMachineThatReachesAsync(Machine machine, IEnumerable<Machine> others, CancellationToken cancel)
    {
        var answers = others
            .Where(third => third != machine)
            .Select(async third => (third.Name, Closed: await MachinePort.AskForClosedPortsAsync(third, machine.Name, cancel)));
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (await answer is (var name, { } closed))
            {
                return closed.Contains(MachinePort.Port) ? null : name;
            }
        }

        return null;
    }

    private static string DescribeMemberRole(Machine machine, MemberView view) =>
        view.Answers.GetValueOrDefault(machine.Name) switch
        {
            null => MachineStatus.Silent,
            { Leader: 0 } => MachineStatus.NoMajority, // it knows no leader
            _ when view.Voter is null => MachineStatus.NoMajority,
            { IsLearner: true } => MachineStatus.Learner,
            { IsLeader: true } => "leader",
            _ => "voter",
        };

    private static bool IsTrustedByNoPeer(Machine own, ObservedMachine[] all)
    {
        var trustLists = all.Where(peer => peer is { IsOwn: false, State.Trusts: [_, ..] }).Select(peer => peer.State!.Trusts).ToArray();
        bool TrustsOwn(string[] hashes) => hashes.Contains(MemberFiles.HashOf(own.Certificate));
        return trustLists is not [] && !trustLists.Any(TrustsOwn);
    }

    private static async Task<string?> FindAlarmAsync(IEtcdAdministrator etcd, Task<MemberView> members, CancellationToken cancel)
    {
        var view = await members;
        try
        {
            if (view.Voter is not null && await etcd.ListAlarmsAsync(view.Voter, cancel) is [var alarm, ..])
            {
                return alarm.IsOfQuota ? "etcd has reached its quota of 8 GiB" : "etcd has found a damaged member";
            }

            return view.Answers.Values.Any(member => member.UsedBytes > MemberProgram.KmsQuotaBytes) ? "etcd has passed the KMS's limit of 6 GiB" : null;
        }
        catch (StoreAwayException)
        {
            return null; // The next status shows the member as lost.
        }
    }
}
