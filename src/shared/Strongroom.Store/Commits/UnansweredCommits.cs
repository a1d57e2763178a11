namespace Strongroom.Store.Commits;

/// <summary>
/// Commits that the store has not answered. They may still succeed; then they are found by their id. <see cref="VerifiedStore.Gate"/> guards this.
/// </summary>
internal sealed class UnansweredCommits
{
    private readonly Dictionary<CommitId, List<PendingChange>> _commits = [];

    // The commit whose answer the committer awaits. The follower can find it first, or skip it in a full scan.
    private CommitId? _sent;
    private bool _hasFollowerSeenSent;
    private bool _hasScannedSinceSent;

    public bool IsEmpty => _commits.Count == 0;

    public void RecordSent(CommitId id)
    {
        _sent = id;
        _hasFollowerSeenSent = false;
        _hasScannedSinceSent = false;
    }

    /// <summary>Takes the store's answer to the commit that was sent last. Returns whether that commit has succeeded.</summary>
    public bool RecordOutcome(CommitStatus status, List<PendingChange> members, HeadPosition position)
    {
        if (status == CommitStatus.Committed || _hasFollowerSeenSent)
        {
            _commits.Clear(); // Earlier attempts can't succeed any more, because they require the old head.
            return true;
        }

        if (status == CommitStatus.Unknown)
        {
            _commits[_sent!.Value] = members;
            if (_hasScannedSinceSent) // A full scan skips single commits, so this one may never be seen.
            {
                GiveUp(position);
            }
        }

        return false;
    }

    /// <summary>Notes a commit that the follower has applied. Returns whether callers still wait for it.</summary>
    public bool RecordApplied(CommitId id)
    {
        _hasFollowerSeenSent |= id == _sent;
        return _commits.ContainsKey(id);
    }

    /// <summary>Answers all waiting commits with "unknown", because a full scan shows no commit ids.</summary>
    public void GiveUpAfterScan(HeadPosition position)
    {
        _hasScannedSinceSent = true;
        GiveUp(position);
    }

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
}
