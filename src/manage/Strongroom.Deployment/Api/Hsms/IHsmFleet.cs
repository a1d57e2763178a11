using System.Net;
using Strongroom.Deployment.Api.Records;
using Strongroom.Wire;

namespace Strongroom.Deployment.Api.Hsms;

/// <summary>
/// The operations on HSMs that the API needs. Each one can be repeated after an interruption. If an operation is not possible, it throws a
/// <see cref="DeploymentException"/> or an exception of the HSM client.
/// </summary>
internal interface IHsmFleet
{
    /// <summary>Reads which clusters and HSMs exist.</summary>
    DeploymentRecord Read();

    /// <summary>Asks a cluster's HSMs for their state. The result also describes HSMs that do not answer.</summary>
    Task<ClusterSight> LookAsync(string cluster, CancellationToken cancel);

    /// <summary>The cluster's certificates, each in PEM. Null if no HSM has any, or if none answers.</summary>
    Task<GetCertificatesReply?> ReadCertificatesAsync(string cluster, ClusterSight sight, CancellationToken cancel);

    /// <summary>Checks whether an HSM can be created for this cluster.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="zone">The zone of the new HSM.</param>
    /// <param name="address">The requested address; null for any address.</param>
    /// <exception cref="DeploymentException">The HSM can't be created. The message says why.</exception>
    Task CheckNewAsync(ClusterEntry cluster, string zone, IPAddress? address, CancellationToken cancel);

    /// <summary>Checks whether an HSM can be removed from this cluster.</summary>
    /// <param name="cluster">An initialized cluster.</param>
    /// <param name="hsm">The HSM's id.</param>
    /// <param name="isLast">Whether it is the cluster's last HSM.</param>
    /// <exception cref="DeploymentException">The HSM can't be removed. The message says why.</exception>
    Task CheckRemovalAsync(ClusterEntry cluster, string hsm, bool isLast, CancellationToken cancel);

    /// <summary>Creates the first HSM of a new cluster. This HSM generates the cluster's keys.</summary>
    /// <returns>The activation code.</returns>
    Task<string> BearAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel);

    /// <summary>Creates the first HSM of a cluster from a backup. The HSM serves only after an admin has accepted the restored users and keys.</summary>
    Task RestoreAsync(ClusterEntry cluster, HsmTask wanted, BackupEntry backup, CancellationToken cancel);

    /// <summary>Creates another HSM and joins it to the cluster.</summary>
    Task JoinAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel);

    /// <summary>Initializes a cluster with its signed certificate and the certificate of the customer's CA, both in PEM.</summary>
    Task InitializeAsync(ClusterEntry cluster, string signedCert, string trustAnchor, CancellationToken cancel);

    /// <summary>Destroys an HSM's keys and removes the HSM. Removing the last HSM also deletes the cluster's store.</summary>
    /// <param name="cluster">The HSM's cluster.</param>
    /// <param name="hsm">The HSM's id.</param>
    /// <param name="mayBeLast">Whether the HSM may be removed even if it is the cluster's last one.</param>
    /// <exception cref="DeploymentException"><see cref="Problem.LastHsm"/>: the HSM was not removed, because it is the last one.</exception>
    Task RemoveAsync(ClusterEntry cluster, string hsm, bool mayBeLast, CancellationToken cancel);

    /// <summary>Deletes what remains of a cluster without HSMs.</summary>
    /// <exception cref="DeploymentException"><see cref="Problem.LastHsm"/>: the cluster was not deleted, because it has an HSM again.</exception>
    Task DeleteAsync(ClusterEntry cluster, CancellationToken cancel);

    /// <summary>Writes a backup to the file of its record, and keeps a copy of the root key that opens it.</summary>
    Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel);

    /// <summary>Whether the deployment has a KMS that makes its keys in this cluster.</summary>
    bool HasKms(string cluster);

    /// <summary>Whether a backup's file is in DIR, although its region has a store.</summary>
    bool IsWaiting(BackupEntry backup);

    /// <summary>When a command last set the store of one of <see cref="StoredRegions"/>.</summary>
    DateTime StoreSet(string region);

    /// <summary>Finds backups that commands have written to the regions' folders, and keeps copies of the root keys that open them.</summary>
    /// <param name="known">Ids of backups that are already known.</param>
    IReadOnlyList<FoundBackup> FindBackups(IReadOnlySet<string> known);

    /// <summary>Copies a backup to the file of another backup record.</summary>
    Task<WrittenBackup> CopyBackupAsync(BackupEntry source, BackupEntry copy, CancellationToken cancel);

    /// <summary>Deletes the backup's file, in DIR and in the region's store.</summary>
    Task DeleteBackupAsync(BackupEntry backup, CancellationToken cancel);

    /// <summary>Deletes copies of root keys whose HSMs no longer exist and that open no backup.</summary>
    /// <param name="kept">All backups that exist.</param>
    void DeleteUnusedKeys(IEnumerable<BackupEntry> kept);

    /// <summary>The regions whose backups are in a store outside DIR.</summary>
    IReadOnlyList<string> StoredRegions { get; }

    /// <summary>Moves a region's backups to its store, and finds out what other deployments have changed there.</summary>
    /// <param name="region">One of <see cref="StoredRegions"/>.</param>
    /// <param name="known">The region's backups that this deployment already knows.</param>
    Task<RegionSight> StoreAsync(string region, IReadOnlyList<BackupEntry> known, CancellationToken cancel);
}
