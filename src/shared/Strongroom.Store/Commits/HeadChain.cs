namespace Strongroom.Store.Commits;

/// <summary>
/// Reads the heads of the commits that the store still keeps. Each must follow the previous one. They show forks that a <see cref="Lineage"/> misses:
/// those of stored heads that have no lineage, and those of processes that a snapshot has preserved with their memory.
/// </summary>
internal static class HeadChain
{
    /// <summary>Verifies the chain of heads in the store's history, and returns the wanted hashes that it finds.</summary>
    /// <exception cref="StoreDamagedException">A head in the history does not follow the previous one.</exception>
    public static async Task<Dictionary<HeadPosition, HeadHash>> ReadAsync(
        IStore store,
        RecordVault vault,
        HashSet<HeadPosition> wanted,
        FullScan.Result scan,
        CancellationToken cancel
    )
    {
        Dictionary<HeadPosition, HeadHash> hashes = [];
        if (wanted.Count == 0)
        {
            return hashes;
        }
        await using var watch = store.Watch(Head.Path, await FindStartAsync(store, scan, cancel));
        VerifiedHead? previous = null;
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
                catch (StoreDamagedException old) when (previous is null or { Position.Epoch: 1 } && vault.IsOfDroppedEpoch(old))
                {
                    // This head's key was destroyed, so the chain starts again after it. Only heads of epoch 1 can be
                    // readable before such a head, because a KMS keeps the key of epoch 1.
                    previous = null;
                    continue;
                }
                if (previous is not null && head.Head.Previous != previous.Hash)
                {
                    throw new StoreDamagedException("the head", $"in the history, the one at {head.Position} does not follow the one at {previous.Position}");
                }
                if (wanted.Contains(head.Position))
                {
                    hashes[head.Position] = head.Hash;
                }
                previous = head;
            }
        }
        if (previous is not null && previous.Hash != scan.Head.Hash)
        {
            throw new StoreDamagedException(
                "the head",
                $"the history ends with the head at {previous.Position}, but the store's head is at {scan.Head.Position}"
            );
        }
        return hashes;
    }

    // Returns the revision at which this store's history begins: the head's last deletion, or else the last compaction.
    // A restore into etcd deletes the head, so the history before that belongs to another store.
    // An attacker could hide history by deleting the head, but any writer can already do that by compacting.
    private static async Task<Revision> FindStartAsync(IStore store, FullScan.Result scan, CancellationToken cancel)
    {
        var start = scan.Compacted;
        await using var watch = store.Watch(Head.Path, start);
        while (await watch.CatchUpAsync(cancel) is { Changes: { Count: > 0 } changes })
        {
            var headChanges = changes.Where(change => change.Path == Head.Path && change.Revision <= scan.At);
            var deletions = headChanges.Where(change => change.Value is null);
            start = deletions.Select(deletion => deletion.Revision).LastOrDefault(start);
        }
        return start;
    }
}
