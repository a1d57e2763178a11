namespace Strongroom.Kms.Records;

/// <summary>Changes with every commit of the deployment's records. So a change can require that none of them has changed since it was computed.</summary>
/// <param name="Revision">Counts the changes. It shows whether a machine's copy is newer than records that went back.</param>
/// <param name="Tag">Random for each commit.</param>
internal sealed record DeploymentHead(long Revision, DeploymentStage Stage, string Tag)
{
    /// <summary>The beginning of the paths of the deployment's records.</summary>
    public const string Prefix = "deployment/";

    public const string Path = "deployment-head/current";

    public int Format { get; init; } = RecordJson.Format;

    /// <summary>Whether a path is that of the head or of one of the deployment's records.</summary>
    public static bool Covers(string path) => path == Path || path.StartsWith(Prefix, StringComparison.Ordinal);

    public static DeploymentHead New(long revision, DeploymentStage stage) => new(revision, stage, Guid.NewGuid().ToString("N"));
}

/// <summary>Only complete records authenticate callers. Any server that finds incomplete ones finishes them. The numbers are stored.</summary>
internal enum DeploymentStage
{
    Complete = 0,

    /// <summary>The first records are being written.</summary>
    Importing = 1,

    /// <summary>The store is an older copy, and gets the newer records from a machine's copy.</summary>
    WentBack = 2,

    /// <summary>Complete, and unchanged since the store went back. So a machine with a still newer copy can replace the records again.</summary>
    Recovered = 3,
}
