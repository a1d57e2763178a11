using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Contents;

/// <summary>
/// The KMS's part in the backups of the cluster that makes its keys. It always contains the KMS's records, which include the deployment's users and secrets.
/// On a machine with a KMS server, it also contains that server's identity and addresses. It does not contain the trail.
/// </summary>
public sealed class KmsInBackups(Layout layout)
{
    private readonly KmsFiles _kms = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);
    private readonly ServerFolders _servers = new(layout);
    private readonly RestoredKmsFolder _waiting = new(layout);

    /// <summary>The folder that contains a backup's KMS until it is put into use.</summary>
    public string WaitingFolder { get; } = layout.RestoredKms.Root;

    /// <summary>Finds the records that KMS servers share. Tests replace it.</summary>
    internal IStoreKind SharedStores { get; init; } = new EtcdStoreKind();

    /// <summary>The cluster whose restored KMS is in <see cref="WaitingFolder"/>. Null if there is none.</summary>
    public string? WaitingCluster => _waiting.Cluster;

    /// <summary>Whether the waiting KMS replaces the deployment's, and none of its folders is in use yet.</summary>
    internal bool ReplacesKms => _waiting.ReplacesKms;

    /// <summary>Whether the waiting KMS comes from a machine without a KMS server.</summary>
    internal bool LacksServer => _waiting.IsUntouched && new KmsFiles(layout.RestoredKms).Read() is null;

    /// <summary>The places in etcd to which the HSM has moved the records that were in the way.</summary>
    internal string[] MovedRecords => _waiting.ReadMovedRecords();

    /// <summary>Refuses if the KMS of a cluster's backup could not be put into use here. This changes nothing.</summary>
    /// <param name="replacesEndpoint">Whether an endpoint without a KMS may be replaced.</param>
    public void RequireRoom(string cluster, bool replacesEndpoint)
    {
        const string WithoutKmsHint = "To restore only the cluster, add --without-kms.";
        var ownKmsCluster = _kms.Read()?.Cluster;
        var kmsCluster = FindOtherWaitingCluster(cluster) ?? ownKmsCluster;
        if (kmsCluster is not null && kmsCluster != cluster)
        {
            throw new RefusalException(
                $"Nothing was restored: {layout.Root} has the KMS of {kmsCluster}, and a deployment can have only one KMS.",
                $"Restore the backup into another --dir. {WithoutKmsHint}"
            );
        }

        if (ownKmsCluster is null && !replacesEndpoint && _servers.List() is not [])
        {
            throw new RefusalException(
                $"Nothing was restored: {layout.Root} has its own endpoint, and the backup's KMS brings another one.",
                $"Add --replace-endpoint. The users and access keys of this endpoint then stop working. {WithoutKmsHint}"
            );
        }
    }

    /// <summary>Prepares <see cref="WaitingFolder"/> for the KMS of a cluster's backup. The caller must have the deployment's lock.</summary>
    /// <param name="replacesKms">Whether the backup's KMS may replace the one that the deployment has for this cluster.</param>
    /// <returns>False if this cluster's KMS must stay, or if the folder is in use for another cluster.</returns>
    public bool TryReserve(DeployedCluster cluster, bool replacesKms = false)
    {
        var hasSameKms = _kms.Read()?.Cluster == cluster.Cluster;
        if ((hasSameKms && !replacesKms) || FindOtherWaitingCluster(cluster.Cluster) is not null)
        {
            return false;
        }

        if (WaitingCluster is { } waiting && waiting != cluster.Cluster)
        {
            _waiting.Delete(); // The folder was reserved for a cluster that no longer exists.
        }

        _waiting.Reserve(cluster.Cluster, replacesKms: hasSameKms);
        return true;
    }

    /// <summary>Deletes the KMS files of an earlier restore, so that two backups don't mix.</summary>
    /// <remarks>The cluster must have no HSM.</remarks>
    internal void DiscardWaiting(string cluster)
    {
        if (WaitingCluster == cluster)
        {
            _waiting.Delete();
        }
    }

    /// <summary>Moves the files of the present endpoint and KMS away, to make room for a restored KMS.</summary>
    /// <remarks>Moves nothing if the present KMS must stay. Can be repeated after an interruption.</remarks>
    /// <returns>The folder that has their files now. Null if nothing was moved.</returns>
    public string? SetAside(TimeProvider time)
    {
        var inTheWay = ListFoldersInTheWay();
        var keepsKms = inTheWay is ["kms", ..] && _kms.Read() is not null && !ReplacesKms;
        if (inTheWay is [] || keepsKms)
        {
            return null;
        }

        SaveReplacedAccounts();
        return _servers.MoveAside(inTheWay, time);
    }

    /// <summary>Where the records of the cluster's KMS are. Null if this machine can find none.</summary>
    /// <exception cref="RefusalException">etcd does not answer.</exception>
    internal async Task<string?> FindStoreAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var store = new ClusterStore(layout, cluster);
        try
        {
            if (_kms.Read() is { } kms && kms.Cluster == cluster.Cluster)
            {
                return kms.IsShared ? store.KmsLocation : _kms.Store;
            }

            var hasSharedKms = store.IsEtcd && await SharedStores.ExistsAsync(store.KmsLocation, cancel);
            return hasSharedKms ? store.KmsLocation : null;
        }
        catch (StoreException failure)
        {
            throw new RefusalException($"Cannot look for the KMS's records in etcd: {failure.Message}", inner: failure);
        }
    }

    /// <summary>Calls <paramref name="write"/> with the KMS and the settings that a backup must contain.</summary>
    /// <param name="file">The file that <paramref name="write"/> creates.</param>
    /// <param name="write">Gets the KMS's store ("" for no KMS) and the files. Gets null if there are neither.</param>
    internal async Task<T> WriteAsync<T>(
        DeployedCluster cluster,
        bool withKms,
        string file,
        Func<(string Store, WireBackupFile[] Files)?, Task<T>> write,
        CancellationToken cancel
    )
    {
        var store = withKms ? await FindStoreAsync(cluster, cancel) : null;
        var hasServer = store is not null && _kms.Read()?.Cluster == cluster.Cluster;

        // Repeats if the KMS has created a file during the backup. Its first start creates the anchor, and its first
        // rotation creates first-identity.sealed. Each happens only once, so the loop ends.
        while (true)
        {
            WireBackupFile[] files = [.. hasServer ? _servers.FindForBackup(IsOmittableCopy) : [], .. PrepareSettingsFiles(cluster)];
            var hasParts = store is not null || files is not [];
            var written = await write(hasParts ? (store ?? "", files) : null);
            if (!hasServer || !_servers.HasLateFile(files))
            {
                return written;
            }

            BackupFile.Delete(file);
        }
    }

    /// <summary>Where the records of a backup's KMS are restored. If the cluster's records are in etcd, this is the same etcd.</summary>
    public string StoreFor(DeployedCluster cluster) =>
        new ClusterStore(layout, cluster) is { IsEtcd: true } store
            ? store.KmsLocation
            : Path.Combine(WaitingFolder, Path.GetRelativePath(layout.Root, _kms.Store));

    /// <summary>Moves a restored KMS to its place. This can be repeated after an interruption.</summary>
    /// <param name="address">Used only if the endpoint can't keep its old address. Null means loopback.</param>
    /// <returns>The endpoint for AWS clients, and whether it has kept its address. Null if there is no restored KMS.</returns>
    /// <exception cref="RefusalException">The deployment has its own endpoint or KMS. All files stay.</exception>
    public (EndpointRecord Endpoint, bool IsWhereItWas)? Install(DeployedCluster cluster, IPAddress? address, TimeProvider time, bool isTrial = false)
    {
        if (!_waiting.HasArrived || (WaitingCluster is { } waiting && waiting != cluster.Cluster))
        {
            return null;
        }

        layout.Create();
        if (ListFoldersInTheWay() is [var folder, ..])
        {
            throw new RefusalException(
                $"The backup's KMS, users and access keys wait in {WaitingFolder}, because {layout.Root} has its own {(folder == "kms" ? "KMS" : "endpoint")}.",
                Problem.KmsInTheWay,
                folder
            );
        }

        DirectoryMigrations.RunOnRestored(layout, time);
        _waiting.BeginMove();
        if (LacksServer)
        {
            new KmsFiles(layout.RestoredKms).CreateUnenrolled(cluster.Cluster);
        }

        // Move the endpoint's CA, which programs trust, before the endpoint. A repeated run does not move it again.
        _waiting.MoveAuthority();

        // Begin with no lent files. The old servers could edit the restored settings, and so name any file in them.
        new LentFiles(layout).CreateFolderOnce(() => []);
        _waiting.HoldBackEndpoint();
        _waiting.HoldBackProxy();
        _waiting.MoveServerFolders();
        _kms.SetShared(new ClusterStore(layout, cluster).IsEtcd);
        var endpoint = new EndpointSetup(layout, time).Adopt(address, isTrial, out var isWhereItWas, _waiting.FormerEndpoint.Read());
        _waiting.ReleaseProxy();
        _waiting.Delete();
        return (endpoint, isWhereItWas);
    }

    // Lists the settings files for a backup. The identity CA's files are added only if there are other settings.
    private WireBackupFile[] PrepareSettingsFiles(DeployedCluster cluster)
    {
        WireBackupFile[] settings =
        [
            .. new RepositoriesInBackups(layout, cluster).ListFilesForBackup(),
            .. new SettingsInBackups(layout, cluster).SaveForBackup(),
        ];
        return settings is [] ? [] : [.. settings, .. new IdentityCaInBackups(layout, cluster).SaveForBackup()];
    }

    // Lists the servers' folders that must go before the restored KMS is installed. Before the move begins, these are
    // all folders, so that two deployments don't mix. Later, they are only those that still wait to be replaced.
    private string[] ListFoldersInTheWay() => [.. _servers.List().Where(folder => _waiting.IsUntouched || _waiting.Has(folder))];

    private string? FindOtherWaitingCluster(string cluster) => WaitingCluster is { } other && other != cluster && ClusterExists(other) ? other : null;

    private bool ClusterExists(string cluster) =>
        ListedClusters.Contains(layout, cluster) || DeploymentFile.Read(layout).Clusters.Any(listed => listed.Cluster == cluster);

    private void SaveReplacedAccounts()
    {
        try
        {
            if (_endpoint.Exist)
            {
                new ApiRecordFile(layout).WriteReplacedAccounts(_endpoint.Identities.Read().Record.Accounts);
            }
        }
        catch (IdentityException)
        {
            // The IAM users can't be read. Continue, because this damage may be the reason for the restore.
        }
    }

    // Whether the file is this machine's copy of the shared IAM users and settings, and a backup can omit it.
    // A copy is omitted if it is too large, or outdated because its server was withdrawn. The restored KMS rebuilds it.
    private bool IsOmittableCopy(string file)
    {
        try
        {
            if (Path.GetFileName(file) != DeploymentRecords.FileName || _endpoint.Records.Local is not { Queue: [] } copy)
            {
                return false;
            }

            return copy.Revision > 0 && (copy.IsWithdrawn || ServerFolders.IsTooLarge(file));
        }
        catch (IdentityException damaged)
        {
            throw new RefusalException(damaged.Message, inner: damaged);
        }
    }
}
