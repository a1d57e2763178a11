using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.RootsOfTrust;
using Strongroom.HsmHost.State;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Simulation.Machines;

/// <summary>The keys in an HSM's folder, read with its root of trust but without the HSM.</summary>
/// <param name="Store">The location of the cluster's store.</param>
internal sealed record HsmKeys(string Store, ClusterKeys Cluster, ClusterKeys KmsEpochs) : IDisposable
{
    public static async Task<HsmKeys> ReadAsync(Site site, HsmRecord hsm)
    {
        var (folder, cluster) = (site.FolderOf(hsm.Hsm), new StoreClusterId(hsm.Cluster));
        var settings = HsmFile.Read(Path.Combine(folder, StateDirectory.HsmFileName));
        using var root = await site.Passphrases.OpenAsync(RootOfTrust.Of(settings.RootOfTrust, folder, hsm.Hsm), hsm.Hsm);

        // Both files have the same entries, but that of the KMS begins with a byte for its format.
        return new(settings.Store, Read(EpochKeyItem.Name, skip: 0), Read(TokenKeyItem.Name, skip: 1));

        ClusterKeys Read(string item, int skip)
        {
            var file = Path.Combine(folder, item);
            using var content = File.Exists(file) ? root.Open(item, File.ReadAllBytes(file)) : null;
            return content?.Length > skip ? EpochKeyItem.Read(Crypto.SecretBuffer.CopyOf(content.Span[skip..]), cluster, file) : new(cluster);
        }
    }

    /// <summary>Returns the encrypted records of a store.</summary>
    public static async Task<StoredRecord[]> ReadStoreAsync(string location, string prefix)
    {
        await using var store = await new StoreLocation(location).OpenAsync(CancellationToken.None);
        return [.. (await store.ReadAsync(new(prefix), CancellationToken.None)).Records!];
    }

    public void Dispose()
    {
        Cluster.Dispose();
        KmsEpochs.Dispose();
    }
}
