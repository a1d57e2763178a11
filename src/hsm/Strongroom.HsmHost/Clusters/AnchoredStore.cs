using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Clusters;

/// <summary>Creates and opens the cluster's store together with the anchor, in which this HSM remembers the newest head.</summary>
internal static class AnchoredStore
{
    public const string AnchorItem = "anchor";

    public static async Task<SealedStore> CreateAsync(
        StateDirectory state,
        RootKey root,
        ClusterIdentity identity,
        IRecordConsumer consumer,
        CancellationToken cancel
    )
    {
        using var anchorKey = root.Derive(AnchorItem);
        var store = await CreateStoreAsync(new StoreLocation(state), cancel);
        await SealedStore.CreateAsync(store, identity.Keys, cancel);
        var anchor = Anchor.Create(state.File(AnchorItem), anchorKey, identity.Cluster, new StoreHsmId(state.Hsm.Hsm));
        return await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, cancel);
    }

    public static Anchor OpenAnchor(StateDirectory state, RootKey root, StoreClusterId cluster)
    {
        using var anchorKey = root.Derive(AnchorItem);
        return Anchor.Open(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm));
    }

    /// <summary>Creates the anchor of an HSM that joins a cluster.</summary>
    public static void RememberHead(StateDirectory state, RootKey root, StoreClusterId cluster, HeadPosition position, HeadHash hash)
    {
        Forget(state); // Its files may exist if joining was interrupted.
        using var anchorKey = root.Derive(AnchorItem);
        Anchor.CreateAt(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm), position, hash).Dispose();
    }

    /// <summary>Removes the anchor and any acceptance, so that this HSM can no longer open its cluster.</summary>
    public static void Forget(StateDirectory state) => state.Remove(AnchorItem, StoreAcceptance.Item);

    /// <summary>Creates the store and the anchor of a cluster from a backup.</summary>
    public static async Task FillAsync(
        StateDirectory state,
        RootKey root,
        StoreClusterId cluster,
        Func<IAsyncEnumerable<IReadOnlyList<StoredRecord>>> readPages,
        ulong epoch,
        CancellationToken cancel
    )
    {
        Forget(state); // Its files may exist if a restore was interrupted.
        await new StoreLocation(state).FillAsync(readPages, new RestoreClaim(state.Hsm.Hsm, state.File(RestoreClaim.Item)), cancel);
        using var anchorKey = root.Derive(AnchorItem);
        Anchor.CreateForBackup(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm), epoch).Dispose();
    }

    /// <param name="prepare">Called with the store and this HSM's anchor before the store is read. Returns other heads that the store must contain.</param>
    public static async Task<SealedStore> OpenAsync(
        StateDirectory state,
        RootKey root,
        ClusterIdentity identity,
        IRecordConsumer consumer,
        Acceptance? accepted,
        Func<IStore, Anchor, Task<WitnessedHead[]>> prepare,
        CancellationToken cancel
    )
    {
        var anchor = OpenAnchor(state, root, identity.Cluster);
        IStore? store = null;
        WitnessedHead[] requiredHeads;
        try
        {
            store = await new StoreLocation(state).OpenAsync(cancel);

            // With a TPM, the store must also contain the head that the TPM's counter protects.
            if (RootFile.Find(state.Path)?.Tpm is { } tpm && new RollbackCounter(state.Path, tpm, root).ReadHead() is { } head)
            {
                anchor.Remember(head.Position, head.Hash);
            }

            // A recovery treats the store like a restored backup: admins must accept it, and this HSM becomes the only
            // member. The sequence ulong.MaxValue in the anchor marks that state.
            if (state.Has(Files.HsmPlace.RecoveryFileName))
            {
                new KnownMembers(state, root).SaveAsLost();
                anchor.Remember(new HeadPosition(anchor.Position.Epoch, ulong.MaxValue), default(HeadHash));
                state.Remove(Files.HsmPlace.RecoveryFileName);
            }

            requiredHeads = await prepare(store, anchor);
        }
        catch
        {
            anchor.Dispose();
            if (store is not null)
            {
                await store.DisposeAsync();
            }

            throw;
        }

        return await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, cancel, accepted, requiredHeads);
    }

    // Opens or creates the store. A full store only refuses the request: nothing was written, so it can be repeated.
    private static async Task<IStore> CreateStoreAsync(StoreLocation store, CancellationToken cancel)
    {
        try
        {
            return await store.OpenOrCreateAsync(cancel);
        }
        catch (StoreFullException full)
        {
            throw new NotNowException(full.Message);
        }
    }
}
