using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.HsmHost.Backups;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Simulation.People;

/// <summary>Copies the encrypted keys from both stores. Later, the thief gets the folders of all HSMs and their roots of trust.</summary>
internal sealed class Thief(Site site)
{
    private readonly List<(string KeyId, ReadOnlyMemory<byte> Token)> _tokens = [];
    private StoredRecord[] _objects = [];

    public async Task CopyAsync()
    {
        using var keys = await HsmKeys.ReadAsync(site, site.Hsms[0]);
        _objects = await HsmKeys.ReadStoreAsync(keys.Store, "objects/");

        // The records' own encryption does not protect a deleted key, because the first metadata key is never destroyed.
        using var metadata = new ClusterKeys(keys.Cluster.Cluster);
        metadata.Add(1, await GetFirstMetadataKeyAsync());
        var records = await HsmKeys.ReadStoreAsync((await new KmsInBackups(site.Layout).FindStoreAsync(site.Cluster, CancellationToken.None))!, "keys/");
        foreach (var epoch in records.Select(record => Sealer.EpochOf(record.Value)).Distinct().Where(epoch => epoch > 1))
        {
            metadata.Add(epoch, keys.KmsEpochs.Derive("kms metadata", epoch));
        }

        using var sealer = new Sealer(metadata, "record");
        foreach (var record in records)
        {
            KmsKeyRecord.IsUsable(record.Path, sealer.Open(record.Path, record.Value).Content, (id, token) =>
            {
                _tokens.Add(($"{id}", token));
                return true;
            });
        }
    }

    /// <summary>Counts the copied keys that an HSM's folder opens.</summary>
    public async Task<(int OfCluster, int OfKms)> CountAsync(HsmRecord hsm)
    {
        using var keys = await HsmKeys.ReadAsync(site, hsm);
        using Sealer records = new(keys.Cluster, "record"),
            tokens = new(keys.KmsEpochs, "key token");
        return (_objects.Count(one => Opens(records, one.Path, one.Value)), _tokens.Count(one => Opens(tokens, one.KeyId, one.Token)));
    }

    private static bool Opens(Sealer sealer, string path, ReadOnlyMemory<byte> encrypted)
    {
        try
        {
            sealer.OpenSecret(path, encrypted).Dispose();
            return true;
        }
        catch (UnknownEpochException)
        {
            return false;
        }
    }

    private async Task<Crypto.SecretBuffer> GetFirstMetadataKeyAsync()
    {
        var options = await site.Clusters.ClientOptionsAsync(site.Cluster, CancellationToken.None);
        await using var server = new HsmClient(options with { InstanceKey = new KmsFiles(site.Layout).InstanceKey() });
        return Crypto.SecretBuffer.CopyOf((await server.CallAsync<GetMetadataKeyRequest, GetMetadataKeyReply>(new())).Key.Span);
    }
}
