namespace Strongroom.Store;

/// <summary>The result of a transaction and its revision.</summary>
/// <param name="Revision">The revision of the commit if the status is <see cref="CommitStatus.Committed"/>.</param>
public readonly record struct CommitOutcome(CommitStatus Status, Revision Revision)
{
    public static CommitOutcome Conflict => new(CommitStatus.Conflict, Revision.None);

    public static CommitOutcome Unknown => new(CommitStatus.Unknown, Revision.None);

    public static CommitOutcome Committed(Revision revision) => new(CommitStatus.Committed, revision);
}
