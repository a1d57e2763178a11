namespace Strongroom.Store.Commits;

/// <summary>
/// The result of evaluating a change. Either it has records to write or delete in one commit, and a value to return when the commit is
/// durable. Or it has no records, and a value to return at once.
/// </summary>
/// <typeparam name="T">The type of the value, for success and refusal.</typeparam>
public sealed class Proposal<T>(T value, IReadOnlyList<Change> changes)
{
    public T Value => value;

    /// <summary>Empty for a refusal.</summary>
    public IReadOnlyList<Change> Changes => changes;
}
