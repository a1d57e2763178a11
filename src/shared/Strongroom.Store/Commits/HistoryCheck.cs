using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>Checks a store that is being opened: first against this process's own anchor, and then against the heads of other witnesses.</summary>
/// <param name="accepted">The admins' decision, if there is one. It applies to only one head of the store.</param>
internal sealed class HistoryCheck(HeadId anchor, IEnumerable<WitnessedHead> others, Acceptance? accepted)
{
    private readonly WitnessedHead[] _witnessed = [new(WitnessedHead.Own, anchor), .. others];

    /// <summary>The positions whose kept commits the check needs.</summary>
    public HashSet<HeadPosition> PositionsBefore(VerifiedHead head) =>
        [.. _witnessed.Select(witnessed => witnessed.Head.Position).Where(position => position != default && position < head.Position)];

    /// <summary>Whether the admins' decision is about this head.</summary>
    public bool IsAccepted(VerifiedHead head) => _witnessed.Any(witnessed => accepted?.Answers(Acceptance.Of(witnessed.Head, head.Id)) == true);

    /// <param name="kept">The hashes of the kept commits, as far as they were read.</param>
    /// <exception cref="RollbackException">The store lacks a head, and admins have not accepted that.</exception>
    public void Require(VerifiedHead head, IReadOnlyDictionary<HeadPosition, HeadHash>? kept = null)
    {
        HeadHash? KeptHashAt(HeadPosition at) => kept is not null && kept.TryGetValue(at, out var hash) ? hash : null;

        var missing = Array.FindAll(_witnessed, witnessed => head.Lacks(witnessed, KeptHashAt(witnessed.Head.Position)));
        if (missing is not [] && !IsAccepted(head))
        {
            throw new RollbackException(missing, head.Id);
        }
    }
}
