using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>
/// Checks that the store's head is a successor of the anchor's head. The store's history contains the recent heads. Each must follow the
/// previous one, and the head at the anchor's position must be the anchor's.
/// If the history does not go back to the anchor, a newer head is accepted, because only owners of the cluster key can create one.
/// </summary>
internal static class HeadChain
{
    /// <exception cref="RollbackException">The store has a different history from the one that this HSM remembers.</exception>
    /// <exception cref="StoreDamagedException">A head in the history does not follow the previous one.</exception>
    public static async Task CheckAsync(IStore store, RecordVault vault, Anchor anchor, FullScan.Result scan, CancellationToken cancel)
    {
        if (anchor.Position == default || anchor.Position == scan.Head.Position)
        {
            return;
        }
        await using var watch = store.Watch(Head.Path, await FindStartAsync(store, scan, cancel));
        VerifiedHead? last = null;
        while (await watch.CatchUpAsync(cancel) is { Changes: { Count: > 0 } changes })
        {
            foreach (var change in changes.Where(change => change.Path == Head.Path && change.Revision <= scan.At))
            {
                var sealedHead = change.Value ?? throw new StoreDamagedException("the head", $"revision {change.Revision} of the history deleted it");
                VerifiedHead head;
                try
                {
                    head = vault.OpenHead(sealedHead, change.Revision);
                }
                catch (StoreDamagedException old) when (last is null or { Position.Epoch: 1 } && vault.IsOfDroppedEpoch(old))
                {
                    // History whose key was destroyed counts as compacted. A KMS still has its first key after later ones were destroyed.
                    last = null;
                    continue;
                }
                if (last is not null && head.Head.Previous != last.Hash)
                {
                    throw new StoreDamagedException("the head", $"in the history, the one at {head.Position} does not follow the one at {last.Position}");
                }
                if (anchor.HashAt(head.Position) is { } remembered && remembered != head.Hash)
                {
                    throw new RollbackException(
                        anchor.Ask(scan.Head.Position, scan.Head.Hash),
                        "in the history, the head at the anchor's position is different from the one that this HSM remembers"
                    );
                }
                last = head;
            }
        }
        if (last is not null && last.Hash != scan.Head.Hash)
        {
            throw new StoreDamagedException("the head", $"the history ends with the head at {last.Position}, but the store's head is at {scan.Head.Position}");
        }
    }

    // A restore into etcd deletes the records that are in its way, so the history before that belongs to another store. It counts as compacted. This gives an
    // attacker nothing, because any writer of the store can compact it.
    private static async Task<Revision> FindStartAsync(IStore store, FullScan.Result scan, CancellationToken cancel)
    {
        var start = scan.Compacted;
        await using var watch = store.Watch(Head.Path, start);
        while (await watch.CatchUpAsync(cancel) is { Changes: { Count: > 0 } changes })
        {
            foreach (var deletion in changes.Where(change => change.Path == Head.Path && change.Value is null && change.Revision <= scan.At))
            {
                start = deletion.Revision;
            }
        }
        return start;
    }
}
