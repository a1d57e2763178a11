using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>What this machine has observed of one machine of the cluster.</summary>
/// <param name="State">Its own report. Null if its servers have not answered.</param>
/// <param name="Store">See <see cref="MachineStatus.Store"/>.</param>
internal sealed record ObservedMachine(Machine Machine, MachineState? State, string Store)
{
    public bool IsOwn { get; init; }

    /// <summary>The names of all machines that nobody reaches. The removal of one can't finish while another is away.</summary>
    public string[] UnreachableMachines { get; init; } = [];

    /// <summary>A third machine that reaches it, although this one does not. Otherwise null.</summary>
    public string? ReachedBy { get; init; }

    /// <summary>The best state of the ports of its HSM, servers and member of etcd.</summary>
    public PortState Ports { get; init; } = PortState.Open;

    /// <summary>Whether its member of etcd has answered, or at least accepts connections.</summary>
    public bool IsMemberRunning { get; init; } = true;

    /// <summary>See <see cref="MachineClocks.DescribeFault"/>.</summary>
    public string? ClockFault { get; init; }

    /// <summary>Returns the machine's faults, as clauses such as "it is joining" for the table of machines.</summary>
    /// <param name="mayRemove">Whether the others have a majority and all keys, so that a removal loses nothing.</param>
    public IEnumerable<Finding> Diagnose(bool mayRemove)
    {
        var removeCommand = $"strongroom machine delete {Machine.Name}{(Machine.IsStolen ? " --stolen" : "")}";
        if (Machine.IsBeingRemoved || Machine.Stage == MachineStage.Leaving)
        {
            return [Fault(FindingKind.MachineLeaving, "its removal is not finished", $"On another machine, run: {removeCommand}")];
        }

        if (Machine.Stage == MachineStage.Joining)
        {
            return [Fault(FindingKind.MachineJoining, "it is joining")];
        }

        var hasAnswered = State is not null || Store != MachineStatus.Silent;
        if (hasAnswered || IsOwn)
        {
            return [.. FindObservedFaults(), .. ListReportedFaults()];
        }

        if (ReachedBy is not null)
        {
            return [Fault(FindingKind.LinkCut, $"this machine can't reach it, although {ReachedBy} can")];
        }

        var ifLost = UnreachableMachines is { Length: > 1 }
            ? $"If {string.Join(" and ", UnreachableMachines)} are lost for good, run: strongroom machine delete {string.Join(' ', UnreachableMachines)}"
            : $"If it is lost for good, run: {removeCommand}";
        if (!mayRemove)
        {
            ifLost = "Don't remove it, because its disk may have keys that the others lack.";
        }

        return Ports switch
        {
            PortState.Open => [Fault(FindingKind.MachineSilent, "it runs, but has not answered", $"Wait if it is overloaded. {AdviseToRunThere("status")}")],
            PortState.Closed =>
            [
                Fault(
                    FindingKind.NotRunning,
                    "it refuses connections, so Strongroom is not running there, or a firewall rejects them",
                    $"{AdviseToRunThere("up")}\nIf a service runs Strongroom there, start the service instead.\n{ifLost}"
                ),
            ],
            _ => [Fault(FindingKind.MachineUnreachable, "it does not answer", $"Repair it or its network.\n{ifLost}")],
        };
    }

    private IEnumerable<Finding> FindObservedFaults()
    {
        if (State is null)
        {
            yield return Fault(
                FindingKind.MachineSilent,
                $"its servers don't answer on port {MachinePort.Port}",
                IsOwn ? "Read the cause: strongroom logs --hsm servers" : AdviseToRunThere("status")
            );
        }

        if (ClockFault is not null)
        {
            yield return Fault(FindingKind.ClockWrong, ClockFault);
        }

        if (Store == MachineStatus.NoMajority)
        {
            yield return Fault(FindingKind.MemberCutOff, "its member of etcd does not reach a majority");
        }
        else if (State is { IsMemberSuspended: true })
        {
            yield return Fault(FindingKind.MemberDamaged, "its member of etcd has an old or damaged database");
        }
        else if (Store == MachineStatus.Silent)
        {
            yield return Fault(FindingKind.MemberSilent, "its member of etcd does not answer", AdviseToRunThere("status"));
        }
    }

    // Turns the fault codes that the machine reports into findings. Skips a wrong clock that ClockFault already has.
    private IEnumerable<Finding> ListReportedFaults() =>
        from kind in State?.ListFaults() ?? []
        where kind != FindingKind.ClockWrong || ClockFault is null
        select Fault(kind, kind.Clause, AdviseToRunThere(kind == FindingKind.HsmSealed ? "unseal" : "status"));

    private string AdviseToRunThere(string command) => $"On {Machine.Name}, run: strongroom {command}";

    private Finding Fault(FindingKind kind, string text, string? remedy = null) =>
        new(kind, Machine.Name, text, remedy ?? kind.Step) { Machine = Machine.Name };
}
