using Strongroom.Client;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>The clusters that custom key stores can use.</summary>
public interface ICustomerClusters
{
    /// <summary>Returns a cluster as it is now; null if there is no cluster with this id.</summary>
    Task<CustomerCluster?> FindAsync(string id, CancellationToken cancel);
}

/// <param name="IsActive">Whether the cluster serves applications.</param>
/// <param name="Zones">The availability zone of each HSM that serves.</param>
/// <param name="TrustAnchor">The customer's CA as PEM.</param>
/// <param name="Lineage">An id that the cluster has in common with all clusters restored from its backups. It changes when the
/// cluster gets a new TLS key.</param>
/// <param name="Hsms">How to reach the cluster; null if it is not active.</param>
public sealed record CustomerCluster(bool IsActive, string[] Zones, string TrustAnchor, string Lineage, HsmClientOptions? Hsms);
