namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>An HSM that takes part in a job.</summary>
/// <param name="Title">The name of its machine, or else its own.</param>
internal sealed record JobMember(string Hsm, string Title, bool IsHere, JobPart Part)
{
    /// <summary>Whether the HSM and its machine's servers work. A machine that only leaves the calls to a faster one counts.</summary>
    public bool Serves { get; init; } = true;

    /// <summary>Whether its machine should vote in etcd, but does not. False with fewer than three machines.</summary>
    public bool IsOutsideEtcd { get; init; }

    /// <summary>Whether etcd has no majority without its machine. False with fewer than three machines, because waiting would not help.</summary>
    public bool IsNeededByEtcd { get; init; }

    /// <summary>The version of an HSM on another machine. Null if it is not known.</summary>
    public Version? Version { get; init; }
}
