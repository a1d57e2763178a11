namespace Strongroom.Store.Commits;

/// <summary>The result of a change, and the value that its proposal returned.</summary>
/// <param name="Position">The head after the commit. If the change was refused: the head on which it was evaluated.</param>
public readonly record struct CommitResult<T>(ChangeStatus Status, T Value, HeadPosition Position);
