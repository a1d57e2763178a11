using Strongroom.Deployment.Etcd;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines;

/// <summary>The state of all machines of a cluster, as one of them sees it.</summary>
/// <param name="SpareMachines">How many more machines can fail without stopping the service, whichever they are. Negative if it has stopped.</param>
/// <param name="OffSiteBackup">When any of them made the newest backup that is whole in the store for backups.</param>
/// <param name="Alarm">Why etcd refuses writes; null if it does not.</param>
public sealed record MachinesStatus(MachineStatus[] Machines, int SpareMachines, DateTimeOffset? OffSiteBackup, string? Alarm)
{
    /// <summary>The HSMs that belong to these machines.</summary>
    internal string[] Hsms { get; private init; } = [];

    /// <summary>Whether the other machines no longer count this one as a part of the cluster.</summary>
    public bool IsRemoved { get; private init; }

    public bool IsHealthy => SpareMachines >= 0 && Alarm is null && Machines.All(machine => machine.Trouble is null);

    /// <summary>Says which losses the deployment can survive.</summary>
    public string Summary =>
        IsRemoved ? "The cluster continues without this machine."
        : SpareMachines < 0 && Machines.Any(machine => machine.Store == "leader") ? "The service is stopped: no machine has an HSM and servers that work."
        : SpareMachines < 0
            ? "The service is stopped here: most members of etcd don't answer. Start them with `strongroom up`. Only if they are lost for good, run `strongroom machine recover`."
        : SpareMachines > 0 ? $"The service survives the loss of any {(SpareMachines == 1 ? "one machine" : $"{SpareMachines} machines")}."
        : Machines.Length >= 3 ? "One more failure stops the service."
        : Machines is [_, _] && Array.Find(Machines, machine => machine.Store == MachineStatus.Learner) is { } second
            ? $"Two machines don't survive the loss of {Machines.First(machine => machine != second).Name}. {second.Name} would need `strongroom machine recover`, and may lack the last writes. Add a third with `strongroom machine invite`."
        : $"The loss of {(Machines is [_] ? "this" : "either")} machine stops the service. Add machines with `strongroom machine invite`, until there are three.";

    /// <summary>Asks a second time before it reports a fault, because another machine that is busy can miss one deadline.</summary>
    public static async Task<MachinesStatus> ReadAsync(MachineList list, CancellationToken cancel)
    {
        using var etcd = MemberView.Connect(list.Files);
        var first = await ReadOnceAsync(list, etcd, cancel);
        return first.IsHealthy ? first : await ReadOnceAsync(list, etcd, cancel);
    }

    /// <summary>Refuses a change of the machines that would fail on one of these. Each must restart its member, and store new keys.</summary>
    internal static Task RequireDiskRoomAsync(IEnumerable<Machine> machines, CancellationToken cancel) =>
        Task.WhenAll(
            machines.Select(async machine =>
            {
                if (await MachinePort.FindStateAsync(machine, cancel) is { IsDiskFull: true })
                {
                    throw new RefusalException($"The disk of {machine.Name} is full.", "Free some space there, and repeat the command.");
                }
            })
        );

    private static async Task<MachinesStatus> ReadOnceAsync(MachineList list, EtcdAdministrator etcd, CancellationToken cancel)
    {
        var machines = list.Known;
        var asked = Task.WhenAll(machines.Select(machine => MachinePort.FindStateAsync(machine, cancel)));
        var clocks = MachineClocks.ReadAsync(list, cancel);
        var view = await MemberView.ReadAsync(etcd, machines, cancel);
        var (states, times) = (await asked, await clocks);
        if (Array.Find(machines, machine => machine.Name == list.Member.Name) is { } own && IsUnknown(own, states.Where((_, at) => machines[at] != own)))
        {
            var row = new MachineStatus(
                own.Name,
                own.Zone,
                own.Address,
                MachineStatus.Silent,
                MachineStatus.Silent,
                MachineStatus.Silent,
                null,
                "it was removed from the cluster"
            );
            return new([row with { Remedy = MachineList.HowToBeginAgain }], -1, null, null) { IsRemoved = true };
        }

        var rows = machines.Select((machine, at) => RowOf(machine, states[at], view, times.FaultOf(machine.Name))).ToArray();
        string? alarm = null;
        try
        {
            alarm =
                view.Voter is not null && await etcd.ListAlarmsAsync(view.Voter, cancel) is [var first, ..]
                    ? first.IsOfQuota
                        ? "etcd has reached its quota of 8 GiB"
                        : "etcd has found a damaged member"
                    : null;
        }
        catch (StoreAwayException)
        {
            // The next look shows the member as lost.
        }

        var serving = states.Count(state => state is { Hsm: MachineState.Active, Apis: not MachineState.Failing, HasFullLog: false });
        return new(rows, machines is [] ? 0 : Math.Min(view.Spare, serving - 1), states.Max(state => state?.OffSiteBackup), alarm)
        {
            Hsms = [.. machines.SelectMany(machine => machine.Hsms)],
        };
    }

    private static bool IsUnknown(Machine own, IEnumerable<MachineState?> others) =>
        others.OfType<MachineState>().Where(state => state.Trusts is not []).ToArray() is [_, ..] answering
        && !answering.Any(state => state.Trusts.Contains(MemberFiles.HashOf(own.Certificate)));

    private static MachineStatus RowOf(Machine machine, MachineState? state, MemberView view, string? clock)
    {
        var store = view.Answers.GetValueOrDefault(machine.Name) switch
        {
            null => MachineStatus.Silent,
            { Leader: 0 } => "no majority",
            _ when view.Voter is null => "no majority",
            { IsLearner: true } => MachineStatus.Learner,
            { IsLeader: true } => "leader",
            _ => "voter",
        };
        var (remove, look) = ($"strongroom machine remove {machine.Name}", $"On {machine.Name}, run: strongroom doctor");
        var (trouble, remedy) = (machine.IsBeingRemoved ? MachineStage.Leaving : machine.Stage, state, store) switch
        {
            (MachineStage.Leaving, _, _) => ("its removal is not finished", $"On another machine, run: {remove}"),
            (MachineStage.Joining, _, _) => ("it is joining", "Wait. A join that does not finish is undone after three minutes."),
            (_, null, MachineStatus.Silent) => ("it does not answer", view.Voter is null ? "Start it, or repair the network." : $"Repair it, or run: {remove}"),
            (_, null, _) => ($"its servers don't answer on port {MachinePort.Port}", look),
            (_, { IsDiskFull: true }, _) => ("its disk is full", $"Free some space on {machine.Name}."),
            (_, { HasFullLog: true }, _) => ("its HSM uses no key, because its audit log is full or can't be written", look),
            _ when clock is not null => (clock, "Correct the wrong clock, for example with NTP."),
            (_, { Hsm: "sealed" }, _) => ("its HSM is sealed", $"On {machine.Name}, run: strongroom unseal"),
            (_, _, "no majority") => ("its member of etcd does not reach a majority", "Start the other machines, or repair the network."),
            (_, { IsMemberSuspended: true }, _) => (
                "its member of etcd has an old or damaged database",
                $"The member moves it aside and copies the store again when the HSM and the KMS of {machine.Name} serve. {look}"
            ),
            (_, _, MachineStatus.Silent) => (
                "its member of etcd does not answer",
                $"On {machine.Name}, run `strongroom logs --hsm etcd`. A member with lost, old or damaged data copies the store again within a minute, if most other members work."
            ),
            (_, { Hsm: not MachineState.Active and var hsm }, _) => ($"its HSM does not serve ({hsm})", look),
            (_, { Apis: MachineState.Failing }, _) => ("one of its servers does not work", look),
            (_, { AreBackupsFailing: true }, _) => ("its backups fail", look),
            _ => (null, null),
        };
        return new(
            machine.Name,
            machine.Zone,
            machine.Address,
            store,
            state?.Hsm ?? MachineStatus.Silent,
            state?.Apis ?? MachineStatus.Silent,
            state?.Version,
            trouble
        )
        {
            Remedy = remedy,
            Fork = state?.Fork,
            IsAccepting = state?.IsAccepting == true,
        };
    }
}
