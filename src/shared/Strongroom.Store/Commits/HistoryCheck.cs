using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>Checks a store that is being opened: first against this process's own anchor, and then against the heads of other witnesses.</summary>
/// <param name="accepted">The admins' decision, if there is one. It applies to only one head of the store.</param>
internal sealed class HistoryCheck(HeadId anchor, IEnumerable<WitnessedHead> others, Acceptance? accepted)
{
    private readonly WitnessedHead[] _witnessed = [new(WitnessedHead.Own, anchor), .. others];

    /// <summary>Returns the witnessed positions before this head. Skips new anchors, which have no position yet.</summary>
    public HashSet<HeadPosition> PositionsBefore(VerifiedHead head) =>
        [.. _witnessed.Select(witnessed => witnessed.Head.Position).Where(position => position != default && position < head.Position)];

    /// <summary>Whether admins have accepted the store at this head in place of a witnessed one.</summary>
    public bool IsAccepted(VerifiedHead head) =>
        accepted is not null && _witnessed.Any(witnessed => accepted.CoversRollback(Acceptance.Of(witnessed.Head, head.Id)));

    /// <param name="historyHashes">The head hashes that were read from the store's history, by position.</param>
    /// <exception cref="RollbackException">The store lacks a head, and admins have not accepted that.</exception>
    public void ThrowIfRolledBack(VerifiedHead head, IReadOnlyDictionary<HeadPosition, HeadHash>? historyHashes = null)
    {
        HeadHash? KeptHashAt(HeadPosition at) => historyHashes is not null && historyHashes.TryGetValue(at, out var hash) ? hash : null;

        var missing = Array.FindAll(_witnessed, witnessed => head.Lacks(witnessed, KeptHashAt(witnessed.Head.Position)));
        if (missing is not [] && !IsAccepted(head))
        {
            throw new RollbackException(missing, head.Id);
        }
    }
}
