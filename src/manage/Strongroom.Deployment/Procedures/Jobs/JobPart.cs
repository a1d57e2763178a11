using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The progress of one HSM in a <see cref="Job"/>. Only that HSM writes this record, but any can delete it.</summary>
internal sealed record JobPart(string Name, string Hsm, string JobId)
{
    public static RecordKind<JobPart> Kind { get; } = new("job-parts", JobJson.Default.JobPart, part => $"{part.Name}/{part.Hsm}");

    /// <summary>The number of rounds that it has finished.</summary>
    public int Rounds { get; init; }

    public PartState State { get; init; }

    /// <summary>How often the present round has begun. A restart of the servers interrupts it.</summary>
    public int Attempts { get; init; }

    /// <summary>Why it has failed, or needs a person.</summary>
    public string Cause { get; init; } = "";
}

internal enum PartState
{
    Waiting,
    Working,

    /// <summary>Only a command on the HSM's machine can continue, because somebody must enter a secret.</summary>
    NeedsPerson,

    /// <summary>No machine continues until a person says so.</summary>
    Failed,
    Finished,
}
