namespace Strongroom.Audit.Reading;

/// <summary>The copies of a cluster's audit logs that a program can read without the HSMs.</summary>
public sealed class AuditArchive
{
    /// <summary>If a segment has several copies, the preferred one is first.</summary>
    public List<SegmentCopy> Segments { get; } = [];

    /// <summary>For each HSM in the backup repository, a function that downloads its certificates as PEM.</summary>
    public Dictionary<string, Func<Stream, CancellationToken, Task>> Certificates { get; } = [];

    /// <summary>A sentence on copies that may exist, but can't be read from here. Null if <see cref="Segments"/> has all.</summary>
    public string? Unreachable { get; set; }

    /// <summary>Whether a place that this program normally reads has failed. It may have the logs of HSMs that a restored cluster has forgotten.</summary>
    public bool HasFailed { get; set; }

    /// <summary>The retention of earlier events has ended. Null if there is no limit, or if it is not known.</summary>
    public DateTimeOffset? ExpiredBefore { get; set; }

    public static AuditArchive OfClient() =>
        new() { Unreachable = "To search the backup repository and the logs of removed HSMs too, run `strongroom audit list` on a machine of the cluster." };
}
