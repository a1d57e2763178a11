using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>One row of the table of machines. A part that does not answer is "unknown".</summary>
/// <param name="Store">leader, voter, learner, or "no majority".</param>
/// <param name="Trouble">The fault; null if the machine works.</param>
public sealed record MachineStatus(string Name, string Zone, string Address, string Store, string Hsm, string Apis, string? Version, string? Trouble)
{
    public const string Silent = "unknown";
    public const string Learner = "learner";
    public const string NoMajority = "no majority";

    /// <inheritdoc cref="MachineState.Fork"/>
    public ForkReport? Fork { get; init; }

    /// <inheritdoc cref="MachineState.IsAccepting"/>
    internal bool IsAccepting { get; init; }

    public string? Remedy { get; init; }

    /// <summary>Whether it has no fault of its own. A fault of the whole deployment, such as a lost repository, does not count.</summary>
    internal bool Works { get; init; }

    internal static MachineStatus Of(ObservedMachine observed, bool mayRemove)
    {
        var machine = observed.Machine;
        var state = observed.State;
        var firstFault = new FindingList(observed.Diagnose(mayRemove)).AtLeast(Severity.Fault).FirstOrDefault();
        return new(
            machine.Name,
            machine.Zone,
            machine.Address,
            observed.Store,
            state?.HsmText ?? Silent,
            state?.Apis ?? Silent,
            state?.Version,
            firstFault?.Text
        )
        {
            Remedy = firstFault?.Remedy,
            Works = firstFault is null or { Kind.IsShared: true },
            Fork = state?.Fork,
            IsAccepting = state?.IsAccepting == true,
        };
    }
}
