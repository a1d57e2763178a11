namespace Strongroom.Deployment.Machines;

/// <summary>A machine's report about its own speed.</summary>
/// <param name="Sync">How long its disk needs for a durable write.</param>
/// <param name="IsSlow">Whether its disk is slow, or its links to all other machines are.</param>
public sealed record MachineSpeed(TimeSpan Sync, bool IsSlow);
