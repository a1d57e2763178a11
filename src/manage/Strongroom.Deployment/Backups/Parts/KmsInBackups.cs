using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Parts;

/// <summary>
/// The KMS's part in the backups of the cluster that makes its keys. It always contains the KMS's records, which include the deployment's users and secrets.
/// On a machine with a KMS server, it also contains that server's identity and addresses. It does not contain the log of calls.
/// </summary>
public sealed class KmsInBackups(Layout layout)
{
    private const int MaxCopyLength = 2 << 20;

    private static readonly string[] Folders = [.. ServerPart.All.Select(part => part.Folder)];

    // The servers rewrite these files although nobody changes anything.
    private static readonly string[] TracesOfUse = ["time.json", "key-uses.json"];

    private readonly KmsFiles _kms = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);

    /// <summary>The folder that contains a backup's KMS until it is put into use.</summary>
    public string Arrival { get; } = layout.RestoredKms.Root;

    /// <summary>Finds the records that KMS servers share. Tests replace it.</summary>
    internal IStoreKind SharedStores { get; init; } = new EtcdStoreKind();

    /// <summary>The cluster whose restored KMS is in <see cref="Arrival"/>. Null if there is none.</summary>
    public string? WaitingCluster => File.Exists(ClusterFile) && HasArrived ? File.ReadAllText(ClusterFile).Trim() : null;

    // After a failed restore, the folder has only the cluster's id. Folders from earlier releases lack the id.
    private bool HasArrived => Directory.Exists(Arrival) && Directory.EnumerateDirectories(Arrival).Any();

    private string ClusterFile => Path.Combine(Arrival, "cluster");

    // Exists if the waiting KMS replaces the one that the deployment had for the same cluster.
    private string ReplacesFile => Path.Combine(Arrival, "replaces-kms");

    // The folder kms is moved first. Once it has left, the folders in DIR are those of the backup.
    private bool IsUntouched => Directory.Exists(Path.Combine(Arrival, "kms"));

    /// <summary>Whether the waiting KMS replaces the deployment's, and none of its folders is in use yet.</summary>
    internal bool ReplacesKms => IsUntouched && File.Exists(ReplacesFile);

    /// <summary>Whether the waiting KMS comes from a machine without a KMS server.</summary>
    internal bool LacksServer => IsUntouched && new KmsFiles(layout.RestoredKms).Read() is null;

    /// <summary>The places in etcd to which the HSM has moved the records that were in the way.</summary>
    internal string[] MovedRecords => Path.Combine(Arrival, "moved-records") is var file && File.Exists(file) ? File.ReadAllLines(file) : [];

    /// <summary>Refuses if the KMS of a cluster's backup could not be put into use here. This changes nothing.</summary>
    /// <param name="replacesEndpoint">Whether an endpoint without a KMS may be replaced.</param>
    public void RequireRoom(string cluster, bool replacesEndpoint)
    {
        const string Otherwise = "To restore only the cluster, add --without-kms.";
        var own = _kms.Read()?.Cluster;
        if ((FindOtherWaiting(cluster) ?? own ?? cluster) is var other && other != cluster)
        {
            throw new RefusalException(
                $"Nothing was restored: {layout.Root} has the KMS of {other}, and a deployment can have only one KMS.",
                $"Restore the backup into another --dir. {Otherwise}"
            );
        }

        if (own is null && !replacesEndpoint && Present() is not [])
        {
            throw new RefusalException(
                $"Nothing was restored: {layout.Root} has its own endpoint, and the backup's KMS brings another one.",
                $"Add --replace-endpoint. The users and access keys of this endpoint then stop working. {Otherwise}"
            );
        }
    }

    /// <summary>Prepares <see cref="Arrival"/> for the KMS of a cluster's backup. The caller must have the deployment's turn.</summary>
    /// <param name="replacesKms">Whether the backup's KMS may replace the one that the deployment has for this cluster.</param>
    /// <returns>False if the deployment keeps its KMS of this cluster, or if the KMS of another cluster waits there.</returns>
    public bool TryReserve(DeployedCluster cluster, bool replacesKms = false)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var hasOwn = _kms.Read()?.Cluster == cluster.Cluster;
        if ((hasOwn && !replacesKms) || FindOtherWaiting(cluster.Cluster) is not null)
        {
            return false;
        }

        if (WaitingCluster is { } waiting && waiting != cluster.Cluster)
        {
            Directory.Delete(Arrival, recursive: true); // Its cluster was deleted.
        }

        Directory.CreateDirectory(Arrival, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(ClusterFile, cluster.Cluster + "\n");
        if (hasOwn)
        {
            PrivateFile.Write(ReplacesFile, "");
        }
        else
        {
            File.Delete(ReplacesFile);
        }

        return true;
    }

    /// <summary>Removes what an earlier restore of a cluster has left waiting, so that the files of two backups don't mix. The cluster must have no HSM.</summary>
    internal void DiscardWaiting(string cluster)
    {
        if (WaitingCluster == cluster)
        {
            Directory.Delete(Arrival, recursive: true);
        }
    }

    /// <summary>Moves the deployment's endpoint, and a KMS that is replaced, out of the way of a restored KMS. This can be repeated after an interruption.</summary>
    /// <returns>The folder that has their files now. Null if nothing was moved.</returns>
    public string? SetAside(TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        if (InTheWay() is not [_, ..] taken || (taken is ["kms", ..] && _kms.Read() is not null && !ReplacesKms))
        {
            return null;
        }

        NoteReplacedAccounts();
        var aside = Enumerable
            .InfiniteSequence(time.GetUtcNow().ToUnixTimeSeconds(), 1)
            .Select(second => Path.Combine(layout.Root, $"before-restore-{second}"))
            .First(folder => !Path.Exists(folder));
        Directory.CreateDirectory(aside, PrivateFile.OwnerOnlyDirectory);
        if (File.Exists(_kms.AnchorCopy))
        {
            File.Move(_kms.AnchorCopy, Path.Combine(aside, Path.GetFileName(_kms.AnchorCopy)));
        }

        foreach (var folder in taken)
        {
            Directory.Move(Path.Combine(layout.Root, folder), Path.Combine(aside, folder));
        }

        DiskSync.Directory(aside);
        return aside;
    }

    /// <summary>Where the records of the cluster's KMS are. Null if this machine can find none.</summary>
    /// <exception cref="RefusalException">etcd does not answer.</exception>
    internal async Task<string?> FindStoreAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var store = new ClusterStore(layout, cluster);
        try
        {
            return _kms.Read() is { } kms && kms.Cluster == cluster.Cluster ? (kms.IsShared ? store.KmsLocation : _kms.Store)
                : store.IsEtcd && await SharedStores.ExistsAsync(store.KmsLocation, cancel) ? store.KmsLocation
                : null;
        }
        catch (StoreException away)
        {
            throw new RefusalException($"Cannot look for the KMS's records in etcd: {away.Message}", inner: away);
        }
    }

    /// <summary>Writes a backup with its parts besides the cluster. Repeats it if the KMS has meanwhile got a file that a restore needs.</summary>
    /// <param name="file">The file that <paramref name="write"/> creates.</param>
    /// <param name="write">Gets the KMS's store, which is empty if the backup gets no KMS, and the files. Gets null if there are no such parts.</param>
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

        // The first start creates the anchor, and the first rotation creates first-identity.sealed. Each happens only once, so the loop ends.
        while (true)
        {
            WireBackupFile[] files = [.. hasServer ? FindServerFiles() : [], .. FindSettings(cluster)];
            var written = await write(store is null && files is [] ? null : (store ?? "", files));
            if (!hasServer || _kms.LateFiles.Where(File.Exists).All(late => files.Any(one => one.Path == late)))
            {
                return written;
            }

            File.Delete(file);
        }
    }

    /// <summary>Where the records of a backup's KMS are restored. If the cluster's records are in etcd, this is the same etcd.</summary>
    public string StoreFor(DeployedCluster cluster) =>
        new ClusterStore(layout, cluster) is { IsEtcd: true } store ? store.KmsLocation : Path.Combine(Arrival, Path.GetRelativePath(layout.Root, _kms.Store));

    /// <summary>Moves a restored KMS to its place. This can be repeated after an interruption.</summary>
    /// <param name="cluster">The restored cluster.</param>
    /// <param name="address">The endpoint's new address, if clients can't use the old one; null for a loopback address.</param>
    /// <param name="time">The clock for a new certificate.</param>
    /// <returns>The endpoint for AWS clients, and whether it has kept its address. Null if there is no restored KMS.</returns>
    /// <exception cref="RefusalException">The deployment has its own endpoint or KMS. Nothing was moved, and the restored files are
    /// kept.</exception>
    public (EndpointRecord Endpoint, bool IsWhereItWas)? Install(DeployedCluster cluster, IPAddress? address, TimeProvider time, bool isTrial = false)
    {
        if (!HasArrived || (WaitingCluster is { } waiting && waiting != cluster.Cluster))
        {
            return null;
        }

        layout.Create();
        if (InTheWay() is [var taken, ..])
        {
            throw new RefusalException(
                $"The backup's KMS, users and access keys wait in {Arrival}, because {layout.Root} has its own {(taken == "kms" ? "KMS" : "endpoint")}.",
                Problem.KmsInTheWay,
                taken
            );
        }

        // This folder is not moved. So a repeated run finds the arrival until the endpoint has its address.
        Directory.CreateDirectory(layout.RestoredKms.Client);
        if (LacksServer)
        {
            new KmsFiles(layout.RestoredKms).CreateUnenrolled(cluster.Cluster);
        }

        // Programs trust this CA. It is moved before the endpoint to which it belongs, and never again after that.
        var authority = Path.Combine(Arrival, Path.GetRelativePath(layout.Root, _endpoint.Authority));
        if (File.Exists(authority))
        {
            PrivateFile.Write(_endpoint.Authority, File.ReadAllText(authority), PrivateFile.Everyone);
            File.Delete(authority);
        }

        // The servers of the backup's machine could write their settings, so the files that these name are never lent.
        new LentFiles(layout).Begin(() => []);
        foreach (var folder in Folders.Where(folder => Directory.Exists(Path.Combine(Arrival, folder))))
        {
            Directory.Move(Path.Combine(Arrival, folder), Path.Combine(layout.Root, folder));
        }

        DiskSync.Directory(layout.Root);
        _kms.SetShared(new ClusterStore(layout, cluster).IsEtcd);
        var endpoint = new EndpointSetup(layout, time).Adopt(address, isTrial, out var isWhereItWas);
        Directory.Delete(Arrival, recursive: true);
        return (endpoint, isWhereItWas);
    }

    /// <summary>The servers' files whose changes a restore needs. The copy of the records counts only while it has changes that the KMS lacks.</summary>
    internal IEnumerable<string> FindSettingFiles() =>
        from file in ServerPart.All.SelectMany(part => part.KeptIn(layout))
        let name = Path.GetFileName(file)
        where !TracesOfUse.Contains(name) && (name != DeploymentRecords.FileName || _endpoint.Records.Local is not { Revision: > 0, Queue: [] })
        select file;

    private WireBackupFile[] FindSettings(DeployedCluster cluster) =>
        [.. new StoresInBackups(layout, cluster).Find(), .. new SettingsInBackups(layout, cluster).Find()];

    private IEnumerable<WireBackupFile> FindServerFiles() =>
        ServerPart
            .All.SelectMany(part => part.KeptIn(layout))
            .Where(file => !IsNeedlessCopy(file))
            .Prepend(new SetAsideRecords(_kms.Folder, null).PendingFile)
            .Prepend(_kms.Anchor)
            .Prepend(_endpoint.Authority)
            .Where(File.Exists)
            .Select(file => new WireBackupFile(Path.GetRelativePath(layout.Root, file), file));

    private string[] Present() => [.. Folders.Where(folder => Path.Exists(Path.Combine(layout.Root, folder)))];

    // A folder that the backup lacks is in the way too. Otherwise the restored deployment would have a part of another one.
    private string[] InTheWay() => [.. Present().Where(folder => IsUntouched || Path.Exists(Path.Combine(Arrival, folder)))];

    private string? FindOtherWaiting(string cluster) =>
        WaitingCluster is { } other
        && other != cluster
        && (ListedClusters.Contains(layout, other) || DeploymentFile.Read(layout).Clusters.Any(known => known.Cluster == other))
            ? other
            : null;

    private void NoteReplacedAccounts()
    {
        try
        {
            if (_endpoint.Exist)
            {
                PrivateFile.Write(layout.ReplacedAccountsFile, string.Join('\n', _endpoint.Identities.Read().Record.Accounts) + "\n");
            }
        }
        catch (IdentityException)
        {
            // Damaged users may be the reason for the restore.
        }
    }

    // A backup has no room for a large copy, and that of a withdrawn server is outdated. The restored KMS writes the copy again from its records.
    private bool IsNeedlessCopy(string file)
    {
        try
        {
            return Path.GetFileName(file) == DeploymentRecords.FileName
                && _endpoint.Records.Local is { Queue: [] } copy
                && (copy.Revision > 0 ? copy.IsWithdrawn || new FileInfo(file).Length > MaxCopyLength : new EarlierFiles(layout).HaveAllOf(copy));
        }
        catch (IdentityException damaged)
        {
            throw new RefusalException(damaged.Message, inner: damaged);
        }
    }
}
