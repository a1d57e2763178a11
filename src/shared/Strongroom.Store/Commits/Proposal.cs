namespace Strongroom.Store.Commits;

public static class Proposal
{
    /// <summary>Writes these records, either all or none. At most <see cref="Committer.ChangesPerProposal"/>.</summary>
    public static Proposal<T> Write<T>(T value, params IReadOnlyList<Change> changes) => new(value, changes);

    /// <summary>Writes nothing. The caller gets the value at once.</summary>
    public static Proposal<T> Refuse<T>(T value) => new(value, []);
}
