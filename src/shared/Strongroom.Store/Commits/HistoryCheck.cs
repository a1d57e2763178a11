using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>Checks a store that is being opened: first against this process's own anchor, and then against the heads of other witnesses.</summary>
/// <param name="accepted">The admins' decision, if there is one. It applies to only one head of the store.</param>
internal sealed class HistoryCheck(HeadId anchor, IEnumerable<WitnessedHead> others, Acceptance? accepted)
{
    private readonly WitnessedHead[] _seen = [new(WitnessedHead.Own, anchor), .. others];

    /// <summary>The positions whose kept commits the check needs.</summary>
    public HashSet<HeadPosition> PositionsBefore(VerifiedHead head) =>
        [.. _seen.Select(one => one.Head.Position).Where(position => position != default && position < head.Position)];

    /// <summary>Whether the admins' decision is about this head.</summary>
    public bool IsAccepted(VerifiedHead head) => _seen.Any(one => accepted?.Answers(Acceptance.Of(one.Head, head.Id)) == true);

    /// <param name="kept">The hashes of the kept commits, as far as they were read.</param>
    /// <exception cref="RollbackException">The store lacks a head, and admins have not accepted that.</exception>
    public void Require(VerifiedHead head, IReadOnlyDictionary<HeadPosition, HeadHash>? kept = null)
    {
        var missing = Array.FindAll(_seen, one => head.Lacks(one, kept is not null && kept.TryGetValue(one.Head.Position, out var hash) ? hash : null));
        if (missing is not [] && !IsAccepted(head))
        {
            throw new RollbackException(missing, head.Id);
        }
    }
}
