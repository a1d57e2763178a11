namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>An HSM that takes part in a job.</summary>
/// <param name="Title">The name of its machine, or else its own.</param>
internal sealed record JobMember(string Hsm, string Title, bool IsHere, JobPart Part)
{
    /// <summary>Whether the HSM and its machine's servers work.</summary>
    public bool Serves { get; init; } = true;

    /// <summary>The version of an HSM on another machine. Null if it is not known.</summary>
    public Version? Version { get; init; }

    /// <summary>Whether its machine may not know jobs.</summary>
    public bool IsTooOld => Version is not null && Version < new Version(0, 11, 0);
}
