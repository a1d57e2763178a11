namespace Strongroom.Store.Commits;

/// <summary>
/// Commits that the store has not answered. They may still succeed; then they are found by their id. Used only by the committer's thread.
/// </summary>
internal sealed class UnansweredCommits
{
    private readonly Dictionary<CommitId, List<PendingChange>> _commits = [];

    public bool IsEmpty => _commits.Count == 0;

    public void Add(CommitId id, List<PendingChange> members) => _commits[id] = members;

    public bool Contains(CommitId id) => _commits.ContainsKey(id);

    /// <summary>Answers the callers of a commit that has succeeded after all.</summary>
    public void Answer(CommitId id, HeadPosition position)
    {
        if (_commits.Remove(id, out var members))
        {
            members.ForEach(member => member.Answer(ChangeStatus.Committed, position));
        }
    }

    /// <summary>Tells all callers that the outcome of their change is unknown.</summary>
    public void GiveUp(HeadPosition position)
    {
        foreach (var member in _commits.Values.SelectMany(members => members))
        {
            member.Answer(ChangeStatus.Unknown, position);
        }
        _commits.Clear();
    }

    /// <summary>
    /// Removes all commits, because they can't succeed any more. Their changes were committed with a later batch, or are still waiting.
    /// </summary>
    public void Clear() => _commits.Clear();
}
