namespace Strongroom.Aws.Records;

/// <summary>What this machine knows of the deployment's records: the content of its <see cref="RecordFile"/>.</summary>
/// <param name="Committed">The records without the queued changes.</param>
public sealed record LocalRecords(RecordSet Committed, RecordHome Home)
{
    public static LocalRecords Empty { get; } = new(RecordSet.Empty, RecordHome.File);

    /// <summary>Stands for a missing copy. Like the copy of one of several machines, it can't be used or changed without the KMS.</summary>
    public static LocalRecords Lost { get; } = new(RecordSet.Empty, RecordHome.SharedKms);

    /// <summary>The revision of the KMS's store that <see cref="Committed"/> is a copy of. 0 until the KMS has imported this machine's records.</summary>
    public long Revision { get; init; }

    /// <summary>Whether the HSMs have refused this machine's KMS server since it last served.</summary>
    public bool IsWithdrawn { get; init; }

    public QueuedChange[] Queue { get; init; } = [];

    /// <summary>Counts the writes of the file. A change is committed only if it was computed from the newest version.</summary>
    public long Version { get; init; }

    /// <summary>Whether callers may be authenticated with this copy while the KMS does not serve.</summary>
    public bool StandsAlone => Home != RecordHome.SharedKms && !IsWithdrawn;

    public RecordSet WithQueue() => Committed.Apply(Queue.SelectMany(change => change.Writes));
}
