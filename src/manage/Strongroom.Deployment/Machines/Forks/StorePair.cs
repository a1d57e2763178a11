using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Store;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>The locations of one copy of a cluster's records and of its KMS's records. The second store need not exist.</summary>
internal sealed record StorePair(string Cluster, string Kms)
{
    public static StorePair InFolder(string folder) => new(Path.Combine(folder, "store.db"), Path.Combine(folder, "kms.db"));

    public static StorePair InEtcd(Layout layout, DeployedCluster cluster, string location) =>
        new(location, new ClusterStore(layout, cluster).ToKmsLocation(location));

    public async Task CopyToAsync(StorePair target, CancellationToken cancel)
    {
        await NewEtcd.CopyAsync(Cluster, target.Cluster, cancel);
        await NewEtcd.CopyAsync(Kms, target.Kms, cancel);
    }

    /// <inheritdoc cref="SealedStore.PeekHeadAsync"/>
    public async Task<(HeadId Cluster, HeadId Kms)> ReadHeadsAsync(CancellationToken cancel) =>
        (await ReadHeadAsync(Cluster, cancel), await ReadHeadAsync(Kms, cancel));

    /// <summary>
    /// Whether this copy has commits that the other lacks. It compares the records that the other copy wrote up to this
    /// copy's last commit. So it can miss a fork if all those records have been replaced since.
    /// </summary>
    public async Task<bool> HasCommitsMissingInAsync(StorePair other, CancellationToken cancel) =>
        await HasDivergedAsync(Cluster, other.Cluster, cancel) || await HasDivergedAsync(Kms, other.Kms, cancel);

    public async Task<BackupPosition> ReadPositionAsync(CancellationToken cancel)
    {
        var (cluster, kms) = await ReadHeadsAsync(cancel);
        return new(cluster.Position.Epoch, cluster.Position.Sequence, kms.Position.Sequence);
    }

    /// <summary>Returns the sequence and a hash of each record. Returns no records if the store does not exist.</summary>
    public static async Task<Dictionary<string, (ulong Sequence, ulong Hash)>> ListAsync(string location, CancellationToken cancel)
    {
        Dictionary<string, (ulong, ulong)> records = [];
        await using var store = await OpenIfExistsAsync(location, cancel);
        if (store is not null)
        {
            await StoreCopy.ReadAsync(store, AddAsync, cancel);
        }

        return records;

        Task AddAsync(IReadOnlyList<StoredRecord> page)
        {
            foreach (var record in page)
            {
                records[record.Path] = (Sealer.VersionOf(record.Value), BitConverter.ToUInt64(SHA256.HashData(record.Value.Span)));
            }

            return Task.CompletedTask;
        }
    }

    // Checks the records that the other store wrote up to this store's last commit. True if one is not the same here.
    private static async Task<bool> HasDivergedAsync(string location, string other, CancellationToken cancel)
    {
        var own = await ListAsync(location, cancel);
        var lastSequence = own.GetValueOrDefault(Head.Path).Sequence;
        var olderThere = (await ListAsync(other, cancel)).Where(record => record.Value.Sequence <= lastSequence);
        return olderThere.Any(record => own.GetValueOrDefault(record.Key) != record.Value);
    }

    private static async Task<HeadId> ReadHeadAsync(string location, CancellationToken cancel)
    {
        await using var store = await OpenIfExistsAsync(location, cancel);
        return store is null ? default : await SealedStore.PeekHeadAsync(store, cancel);
    }

    private static async Task<IStore?> OpenIfExistsAsync(string location, CancellationToken cancel)
    {
        var kind = NewEtcd.KindOf(location);
        var isNamed = location != ""; // Kms is empty for a cluster without a KMS.
        return isNamed && await kind.ExistsAsync(location, cancel) ? await kind.OpenAsync(location, cancel) : null;
    }
}
