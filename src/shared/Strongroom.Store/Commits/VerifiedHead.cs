using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>The newest verified and applied head. It is immutable, so that every thread can read the current one.</summary>
internal sealed record VerifiedHead(Head Head, HeadHash Hash, Revision Modified)
{
    public HeadPosition Position => Head.Position;

    public HeadId Id => new(Position, Hash, Head.Lineage.Term);

    /// <summary>Whether the other head is certainly not in this head's history. False if that can't be told.</summary>
    public bool Excludes(HeadId other)
    {
        if (other.Position >= Position)
        {
            return other.Position != Position || other.Hash != Hash;
        }

        var term = Head.Lineage.TermAt(other.Position.Sequence);
        var areTermsKnown = term != 0 && other.Term != 0;
        return areTermsKnown && (term != other.Term || other.Position.Sequence > Position.Sequence);
    }

    /// <summary>Whether this history may lack a head. If terms are unknown, any head before an acceptance counts.</summary>
    public bool MayLack(HeadId other)
    {
        var areTermsKnown = other.Term != 0 && Head.Lineage.TermAt(other.Position.Sequence) != 0;
        var predatesAcceptance = Head.Lineage.IsAccepted && Head.Lineage.Overrules(other.Position);
        return Excludes(other) || (!areTermsKnown && predatesAcceptance);
    }

    /// <summary>Defines a fork: this history lacks the witnessed head, and admins have not accepted its loss.</summary>
    /// <param name="keptHash">The hash that this history has at the head's position; null if that commit is no longer kept.</param>
    public bool Lacks(WitnessedHead witnessed, HeadHash? keptHash)
    {
        // This process's anchor can't move back. If it is ahead of the store, even an acceptance does not help.
        if (witnessed.IsOwn && witnessed.Head.Position > Position)
        {
            return true;
        }

        if (Head.Lineage.Overrules(witnessed.Head.Position))
        {
            return false;
        }

        return keptHash is { } hash ? hash != witnessed.Head.Hash : Excludes(witnessed.Head);
    }
}
