using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Store;

namespace Strongroom.Deployment.Backups;

/// <summary>
/// KMS servers on other machines store their records in the cluster's etcd, but their identity and accounts on their own disks. A backup
/// made on this machine could not contain these.
/// </summary>
public static class KmsElsewhere
{
    /// <exception cref="RefusalException">The cluster creates the keys of a KMS that has no server on this machine.</exception>
    public static async Task RefuseAsync(Layout layout, DeployedCluster cluster, IStoreKind stores, CancellationToken cancel)
    {
        var records = new ClusterStore(layout, cluster);
        if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster && records.IsEtcd && await stores.ExistsAsync(records.KmsLocation, cancel))
        {
            throw new RefusalException(
                $"{cluster.Cluster} makes the keys of a KMS that has no server on this machine, so the backup would be without it.",
                $"{await PlaceAsync(layout, cluster, cancel)}\n{OwnCommand.Elsewhere(layout.Root, "backup", "--cluster", cluster.Cluster)}\nTo leave the KMS out, repeat the command here with --without-kms."
            );
        }
    }

    /// <exception cref="RefusalException">The cluster has a KMS server, but was restored without it.</exception>
    public static async Task RefuseLostAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster && await new ManualBackups(layout).HasKmsServerAsync(cluster, cancel))
        {
            var restore = new KmsInBackups(layout).WaitingCluster == cluster.Cluster ? BackupFindings.ToUseKms(layout) + "\n" : "";
            throw new RefusalException(
                $"{cluster.Cluster} makes the keys of a KMS that {layout.Root} does not have, so the backup would be without it.",
                $"{restore}To leave the KMS out, repeat the command with --without-kms."
            );
        }
    }

    // The cluster knows the addresses of its HSMs, but not which of their machines runs the KMS.
    private static async Task<string> PlaceAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var local = clusters.Hsms(cluster).Select(hsm => hsm.Hsm).ToHashSet();
        string[] others;
        try
        {
            others = [.. (await clusters.DescribeAsync(cluster, cancel)).Hsms.Where(hsm => !local.Contains(hsm.Hsm)).Select(hsm => hsm.Address).Distinct()];
        }
        catch (Exception silent) when (silent is DeploymentException or HsmUnreachableException)
        {
            others = [];
        }

        return others switch
        {
            [] => "Run this on the machine where `strongroom status` shows the KMS:",
            [var only] => $"Run this on the machine that has the address {only}:",
            _ => $"The cluster has HSMs on other machines, at {string.Join(", ", others)}. Run this on the one where `strongroom status` shows the KMS:",
        };
    }
}
