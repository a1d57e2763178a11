namespace Strongroom.Store.Sealing;

/// <summary>Some data is encrypted under a cluster key that this HSM does not have.</summary>
public sealed class UnknownEpochException(ulong epoch, bool isDestroyed = false)
    : StoreException(
        isDestroyed
            ? $"The key of epoch {epoch} was destroyed after a rotation, so this copy of the store is too old to accept. Put a newer copy back, or restore a backup with `strongroom restore`."
            : $"This HSM does not have the cluster key of epoch {epoch}."
    )
{
    public ulong Epoch { get; } = epoch;

    /// <summary>Whether the epoch is older than all keys that are kept.</summary>
    public bool IsDestroyed { get; } = isDestroyed;
}
