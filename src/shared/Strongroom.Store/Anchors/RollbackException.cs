namespace Strongroom.Store.Anchors;

/// <summary>The store is older than what this HSM remembers, or is another history of the same cluster.</summary>
public sealed class RollbackException : UnacceptedStoreException
{
    public RollbackException(HeadPosition anchor, HeadPosition store, string found)
        : base($"The store was rolled back: this HSM's anchor is at {anchor}, the store is at {store}; {found}.", null) => (Anchor, Store) = (anchor, store);

    /// <summary>For a store that is consistent, so that admins may accept it.</summary>
    public RollbackException(Acceptance acceptable, string found)
        : base(
            acceptable.IsOfBackup
                    ? $"The store was restored from a backup that ends at {acceptable.Head}. Later changes are not in it. It is served once an admin has accepted it."
                : acceptable.IsOfDisk
                    ? $"The TPM shows that this HSM's disk was rolled back, so deleted keys and old passwords may be back. The store is at {acceptable.Head}. It is served once an admin has accepted it."
                : $"The store was rolled back: this HSM's anchor is at {acceptable.Anchor}, the store is at {acceptable.Head}; {found}.",
            acceptable
        ) => (Anchor, Store) = (acceptable.Anchor, acceptable.Head);

    /// <summary>The position that this HSM remembers.</summary>
    public HeadPosition Anchor { get; }

    /// <summary>The position of the store's head.</summary>
    public HeadPosition Store { get; }
}
