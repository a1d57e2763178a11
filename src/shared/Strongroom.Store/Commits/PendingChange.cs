namespace Strongroom.Store.Commits;

/// <summary>A change that waits for its commit. Only the committer's thread calls the methods, except for <see cref="Refuse"/>.</summary>
internal abstract class PendingChange
{
    /// <summary>The changes that the last evaluation proposed; empty if it refused.</summary>
    public IReadOnlyList<Change> Changes { get; protected set; } = [];

    public abstract bool Answered { get; }

    /// <summary>Ends the change and returns true if its caller has cancelled it.</summary>
    public abstract bool Withdraw();

    /// <summary>Runs the caller's function on the current state.</summary>
    public abstract void Judge(ISealedView view);

    public abstract void Answer(ChangeStatus status, HeadPosition position);

    public abstract void Refuse(Exception cause);
}
