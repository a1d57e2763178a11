namespace Strongroom.Store.Commits;

/// <summary>The records to change in one commit, and the value to return afterwards (at once if none).</summary>
/// <typeparam name="T">The type of the value, for success and refusal.</typeparam>
public sealed class Proposal<T>(T value, IReadOnlyList<Change> changes)
{
    public T Value => value;

    /// <summary>Empty for a refusal.</summary>
    public IReadOnlyList<Change> Changes => changes;
}
