using Strongroom.Hsm.Cluster;
using Strongroom.Store;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// Empties the store that this HSM left when it ended during the creation of a cluster. The next attempt generates new keys. With the old ones, an
/// attacker who deletes files could get an activation code for the keys of a real cluster.
/// </summary>
internal sealed class InterruptedCreation(StateDirectory state, RootKey root)
{
    // A creation writes fewer records.
    private const int MaxRecords = 16;

    /// <summary>
    /// Deletes the records of an interrupted cluster creation. This HSM's key must open all of them, and the cluster must
    /// be neither initialized nor activated.
    /// </summary>
    /// <returns>Whether the store is now empty or does not exist.</returns>
    public async Task<bool> TryClearAsync(StoreClusterId cluster, CancellationToken cancel)
    {
        var location = new StoreLocation(state);
        if (!await location.ExistsAsync(cancel))
        {
            return true;
        }

        try
        {
            await using var store = await location.OpenAsync(cancel);
            var page = await store.ReadAsync(new(Prefix: "", Limit: MaxRecords), cancel); // A creation fits on one page.
            if (page is not { Next: null, Records: { } records })
            {
                return false;
            }

            if (records.Count > 0 && !await IsOwnAndUnusedAsync(records, cluster, cancel))
            {
                return false;
            }

            // Compact the history too. Otherwise later starts would report its old heads as damage.
            var emptyFrom = records.Count == 0 ? page.At : await DeleteAsync(store, records, cancel);
            await store.CompactAsync(emptyFrom, cancel);
            return true;
        }
        catch (StoreDamagedException)
        {
            return false;
        }
    }

    // Deletes the records if none has changed. They include the head, so any commit since the read stops the deletion.
    private static async Task<Revision> DeleteAsync(IStore store, IReadOnlyList<StoredRecord> records, CancellationToken cancel)
    {
        var unchanged = records.Select(record => new StoreCompare(record.Path, record.Modified));
        var deletions = records.Select(record => StoreOperation.Delete(record.Path));
        var outcome = await store.CommitAsync(new StoreTransaction([.. unchanged], [.. deletions]), cancel);
        return outcome.Status == CommitStatus.Committed
            ? outcome.Revision
            : throw new StoreAwayException("the store did not confirm that the records of an interrupted creation are deleted. Try again");
    }

    private async Task<bool> IsOwnAndUnusedAsync(IReadOnlyList<StoredRecord> records, StoreClusterId cluster, CancellationToken cancel)
    {
        using var keys = state.Has(EpochKeyItem.Name) ? EpochKeyItem.Read(state, root, cluster) : null;
        return keys is not null && await UnusedCluster.MatchesAsync(records, keys, cancel);
    }
}
