namespace Strongroom.Store;

/// <summary>The result of a transaction. Only a committed one has a revision.</summary>
public readonly record struct CommitOutcome(CommitStatus Status, Revision Revision)
{
    public static CommitOutcome Conflict => new(CommitStatus.Conflict, Revision.None);

    public static CommitOutcome Unknown => new(CommitStatus.Unknown, Revision.None);

    public static CommitOutcome Committed(Revision revision) => new(CommitStatus.Committed, revision);
}
