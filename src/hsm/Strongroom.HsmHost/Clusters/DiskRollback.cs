using Strongroom.Audit;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// Recovery shares open an HSM without its TPM, but they don't approve an older disk. On such a disk the anchor is as old as the store, so
/// the anchor would not notice the rollback.
/// </summary>
internal static class DiskRollback
{
    /// <summary>
    /// If the TPM shows that the disk is an older copy, makes the HSM wait until admins accept the store.
    /// Call this before the cluster opens.
    /// </summary>
    public static void RequireAcceptanceIfFound(StateDirectory state, RootOfTrust trust, RootKey root)
    {
        if (trust.FindCounter(root) is not { } counter || !ClusterIdentity.Exists(state) || counter.FindRollback() is not var (cause, counterValue))
        {
            return;
        }

        // `strongroom evidence create` recognises this event by its beginning.
        new PendingEvents(state, root).Add(AuditOperation.AuditRecovery, [$"the disk was rolled back: {cause}"]);
        using var cluster = ClusterIdentity.Open(state, root);

        // Require a head that the store can reach only in a new epoch. So the wait survives restarts.
        counter.Write(counterValue, (Acceptance.AfterRollbackOfDisk(cluster.Keys.CurrentEpoch), Hash: default));
    }
}
