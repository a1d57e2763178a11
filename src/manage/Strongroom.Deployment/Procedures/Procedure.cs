namespace Strongroom.Deployment.Procedures;

/// <summary>
/// A named list of steps, which <see cref="ProcedureRunner"/> runs. docs/internals/procedures.md lists all procedures.
/// </summary>
/// <param name="Command">The name of its command, such as "store move".</param>
public sealed record Procedure(string Command, ProcedureStep[] Steps)
{
    /// <summary>The cluster's id. Empty for a set-up, which has no cluster yet.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>The options with which the command continues. Null if an interruption leaves no work for this machine, so that the journal has no entry.</summary>
    public string[]? OptionsToContinue { get; init; }

    /// <summary>The options that a repeated command must not lose. For all others, the last run counts.</summary>
    public KeptOption[] KeptOptions { get; init; } = [];

    /// <summary>Whether the first step has changed something. If this is set, the journal has the options even when that step is interrupted.</summary>
    public Func<bool>? HasBegun { get; init; }

    /// <summary>False if the caller has the deployment's lock, or if no step changes this machine's HSMs.</summary>
    public bool TakesLock { get; init; } = true;

    /// <summary>Asked after the last step: whether another command still needs the journal's entry.</summary>
    public Func<bool> Pauses { get; init; } = () => false;
}
