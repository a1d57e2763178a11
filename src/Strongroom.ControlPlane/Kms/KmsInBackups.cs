using System.Net;
using Strongroom.ControlPlane.Clusters;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Endpoint;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.ControlPlane.Kms;

/// <summary>
/// The KMS's part in the backups of the cluster that makes its keys. It contains the KMS's records and identity, the endpoint with its accounts, users and
/// access keys, and the files of the XKS proxy and of the server for Vault clients. It does not contain the log of calls.
/// </summary>
public sealed class KmsInBackups(Layout layout)
{
    // In the order in which they are restored. The endpoint is last, because it is served as soon as it exists.
    private static readonly string[] Folders = ["kms", "vault", "xks", "endpoint"];

    private readonly KmsFiles _kms = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);

    /// <summary>The folder that contains a backup's KMS until its cluster is restored.</summary>
    public string Arrival { get; } = Path.Combine(layout.Root, "restored-kms");

    /// <summary>Whether a backup's KMS can be restored here. This requires that the deployment has neither a KMS nor an endpoint.</summary>
    public bool HasRoom => !_endpoint.Exist && !Folders.Any(folder => Directory.Exists(Path.Combine(layout.Root, folder)));

    /// <summary>The KMS's store and files for a backup of the cluster. Null if the cluster makes no keys for this deployment's KMS.</summary>
    internal (string Store, WireBackupFile[] Files)? Find(DeployedCluster cluster)
    {
        if (_kms.Read() is not { } kms || kms.Cluster != cluster.Cluster)
        {
            return null;
        }

        var files = Folders
            .Select(folder => Path.Combine(layout.Root, folder))
            .Where(Directory.Exists)
            .SelectMany(Directory.EnumerateFiles)
            .Where(IsKept)
            .Prepend(Path.Combine(_kms.Folder, "records", "anchor"))
            .Prepend(_endpoint.Authority)
            .Where(File.Exists);
        return (
            kms.IsShared ? new ClusterStore(layout, cluster).KmsLocation : _kms.Store,
            [.. files.Select(file => new WireBackupFile(Path.GetRelativePath(layout.Root, file), file))]
        );
    }

    /// <summary>Where the records of a backup's KMS are restored. If the cluster's records are in etcd, this is the same etcd.</summary>
    public string StoreFor(DeployedCluster cluster) =>
        new ClusterStore(layout, cluster) is { IsEtcd: true } store ? store.KmsLocation : Path.Combine(Arrival, Path.GetRelativePath(layout.Root, _kms.Store));

    /// <summary>Moves a restored KMS to its place. This can be repeated after an interruption.</summary>
    /// <param name="cluster">The restored cluster.</param>
    /// <param name="address">The endpoint's new address, if clients can't use the old one; null for a loopback address.</param>
    /// <param name="time">The clock for a new certificate.</param>
    /// <returns>The endpoint for AWS clients, and whether it has kept its address. Null if there is no restored KMS.</returns>
    /// <exception cref="ControlPlaneException">Meanwhile, the deployment has got its own endpoint or KMS. Nothing was moved, and the restored files are
    /// kept.</exception>
    public (EndpointRecord Endpoint, bool IsWhereItWas)? Install(DeployedCluster cluster, IPAddress? address, TimeProvider time)
    {
        if (!Directory.Exists(Arrival))
        {
            return null;
        }

        layout.Create();
        if (Folders.FirstOrDefault(folder => Path.Exists(Path.Combine(Arrival, folder)) && Path.Exists(Path.Combine(layout.Root, folder))) is { } taken)
        {
            throw new ControlPlaneException(
                $"The backup's KMS, users and access keys wait in {Arrival}: {Path.Combine(layout.Root, taken)}, where they belong, was made after the restore had been interrupted.",
                Problem.KmsInTheWay,
                taken
            );
        }

        // Programs trust this CA. It is moved before the endpoint to which it belongs, and never again after that.
        var authority = Path.Combine(Arrival, Path.GetRelativePath(layout.Root, _endpoint.Authority));
        if (File.Exists(authority))
        {
            PrivateFile.Write(_endpoint.Authority, File.ReadAllText(authority), PrivateFile.Everyone);
            File.Delete(authority);
        }

        foreach (var folder in Folders.Where(folder => Directory.Exists(Path.Combine(Arrival, folder))))
        {
            Directory.Move(Path.Combine(Arrival, folder), Path.Combine(layout.Root, folder));
        }

        DiskSync.Directory(layout.Root);
        _kms.SetShared(new ClusterStore(layout, cluster).IsEtcd);
        var endpoint = new EndpointSetup(layout, time).Adopt(address, out var isWhereItWas);
        Directory.Delete(Arrival, recursive: true);
        return (endpoint, isWhereItWas);
    }

    // Locks and temporary files are not kept, because they are created again. The same applies to the files that the endpoint writes for shells.
    private static bool IsKept(string file) => Path.GetExtension(file) is ".json" or ".sealed" or ".key" or ".crt" or ".pem";
}
