namespace Strongroom.Store.Anchors;

/// <summary>The store is older than what this HSM remembers, or is another history of the same cluster.</summary>
public sealed class RollbackException : UnacceptedStoreException
{
    public RollbackException(HeadPosition anchor, HeadPosition store, string found)
        : base($"The store was rolled back: this HSM's anchor is at {anchor}, the store is at {store}; {found}.", acceptable: null)
    {
        Anchor = anchor;
        Store = store;
    }

    /// <summary>For a store that is consistent, so that admins may accept it.</summary>
    public RollbackException(IReadOnlyList<WitnessedHead> missing, HeadId store)
        : base(Describe(missing[0], store), Acceptance.Of(missing[0].Head, store))
    {
        Anchor = missing[0].Head.Position;
        Store = store.Position;
        Missing = missing;
    }

    /// <summary>The heads that the store lacks. If the anchor's head is among them, it is the first.</summary>
    public IReadOnlyList<WitnessedHead> Missing { get; } = [];

    /// <summary>The position that this HSM remembers.</summary>
    public HeadPosition Anchor { get; }

    public HeadPosition Store { get; }

    private static string Describe(WitnessedHead missing, HeadId store)
    {
        var asked = Acceptance.Of(missing.Head, store);
        if (asked.IsOfBackup)
        {
            return $"The store was restored from a backup that ends at {asked.Head}. Later changes are not in it. It is served once an admin has accepted it.";
        }

        if (asked.IsDiskRollback)
        {
            return $"The TPM shows that this HSM's disk was rolled back, so deleted keys and old passwords may be back. The store is at {asked.Head}. It is served once an admin has accepted it.";
        }

        if (!missing.IsOwn)
        {
            var verb = missing.IsOfBackup ? "contains" : "has seen";
            return $"The store was rolled back: {missing.Witness} {verb} a newer state, at {asked.Anchor}. The store is at {asked.Head}, and lacks that commit.";
        }

        if (asked.Anchor.Sequence == 0) // The anchor demands an epoch, and names no commit.
        {
            return $"The store was rolled back: another HSM has seen a newer state, and continues the cluster in epoch {asked.Anchor.Epoch}. The store is at {asked.Head}.";
        }

        var reason =
            asked.Anchor > asked.Head
                ? "the store is older than this HSM's memory of it"
                : "the head at the anchor's position is different from the one that this HSM remembers";
        return $"The store was rolled back: this HSM's anchor is at {asked.Anchor}, the store is at {asked.Head}; {reason}.";
    }
}
