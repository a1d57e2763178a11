using System.Net;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>
/// The operations on HSMs that the API needs. Each one can be repeated after an interruption. If an operation is not possible, it throws a
/// <see cref="RefusalException"/> or an exception of the HSM client.
/// </summary>
internal interface IHsmFleet
{
    /// <summary>Reads which clusters and HSMs exist.</summary>
    DeploymentRecord Read();

    /// <summary>Asks a cluster's HSMs for their state. The result also describes HSMs that do not answer.</summary>
    Task<ClusterSnapshot> DescribeAsync(string cluster, CancellationToken cancel);

    /// <summary>The cluster's certificates, each in PEM. Null if no HSM has any, or if none answers.</summary>
    Task<GetCertificatesReply?> ReadCertificatesAsync(string cluster, ClusterSnapshot snapshot, CancellationToken cancel);

    /// <param name="address">The requested address; null for any address.</param>
    /// <exception cref="RefusalException">The HSM can't be created. The message says why.</exception>
    Task CheckNewAsync(ClusterEntry cluster, string zone, IPAddress? address, CancellationToken cancel);

    /// <param name="cluster">An initialized cluster.</param>
    /// <exception cref="RefusalException">The HSM can't be removed. The message says why.</exception>
    Task CheckRemovalAsync(ClusterEntry cluster, string hsm, bool isLast, CancellationToken cancel);

    /// <summary>Creates the first HSM of a new cluster. This HSM generates the cluster's keys.</summary>
    /// <returns>The activation code.</returns>
    Task<string> CreateClusterAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel);

    /// <summary>Creates the first HSM of a cluster from a backup. The HSM serves only after an admin has accepted the restored users and keys.</summary>
    Task RestoreAsync(ClusterEntry cluster, HsmTask wanted, BackupEntry backup, CancellationToken cancel);

    /// <summary>Creates another HSM and joins it to the cluster.</summary>
    Task JoinAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel);

    /// <summary>Initializes a cluster with its signed certificate and the certificate of the customer's CA, both in PEM.</summary>
    Task InitializeAsync(ClusterEntry cluster, string signedCert, string trustAnchor, CancellationToken cancel);

    /// <summary>Destroys an HSM's keys and removes the HSM. Removing the last HSM also deletes the cluster's store.</summary>
    /// <param name="mayBeLast">Whether the HSM may be removed even if it is the cluster's last one.</param>
    /// <exception cref="RefusalException"><see cref="Problem.LastHsm"/>: the HSM was not removed, because it is the last one.</exception>
    Task RemoveAsync(ClusterEntry cluster, string hsm, bool mayBeLast, CancellationToken cancel);

    /// <summary>Deletes what remains of a cluster without HSMs.</summary>
    /// <exception cref="RefusalException"><see cref="Problem.LastHsm"/>: the cluster was not deleted, because it has an HSM again.</exception>
    Task DeleteAsync(ClusterEntry cluster, CancellationToken cancel);

    string NewClusterId() => ClusterId.New().Value;
}
