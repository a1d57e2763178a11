namespace Strongroom.Deployment.Machines;

/// <summary>One row of the table of machines. A part that does not answer is "-".</summary>
/// <param name="Store">leader, voter, learner, or "no majority".</param>
/// <param name="Trouble">The fault; null if the machine works.</param>
public sealed record MachineStatus(string Name, string Zone, string Address, string Store, string Hsm, string Apis, string? Version, string? Trouble)
{
    public const string Silent = "-",
        Learner = "learner";

    /// <inheritdoc cref="MachineState.Fork"/>
    public ForkReport? Fork { get; init; }

    /// <inheritdoc cref="MachineState.IsAccepting"/>
    internal bool IsAccepting { get; init; }

    /// <summary>The next step for the operator.</summary>
    public string? Remedy { get; init; }
}
