using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>Assigns existing clusters and backups to the first account and the region of a new endpoint.</summary>
/// <remarks>A deployment that does not serve AWS's APIs has clusters and automatic backups, but no accounts.</remarks>
public static class Ownership
{
    /// <summary>The account of clusters and backups that have no account yet.</summary>
    public const string Nobody = "";

    /// <summary>
    /// Gives this account all clusters and backups that have no account. Can be repeated after an interruption.
    /// Clusters that commands created also move to it, unless the shared records name their owner. They belong to the
    /// first account, which changes when the KMS joins other servers.
    /// </summary>
    public static void AssignToAccount(ApiFile records, Layout layout, string account, string region)
    {
        ReassignReplacedAccounts(records, new ApiRecordFile(layout), account);

        // Move the files first. If this is interrupted, the record still shows that the backups have no account.
        var movedIds = new HashSet<string>();
        foreach (var backup in records.Current.Backups.Where(backup => backup.Account == Nobody))
        {
            if (new RegionFiles(layout).TryMove(backup, region))
            {
                movedIds.Add(backup.Backup);
            }
        }

        records.Change(record =>
        {
            var needsChange = record.Clusters.Any(NeedsOwner) || record.Backups.Any(backup => backup.Account == Nobody);
            if (!needsChange)
            {
                return record;
            }

            return record with
            {
                Clusters = [.. record.Clusters.Select(TakeCluster)],
                Backups = [.. record.Backups.Select(backup => TakeBackup(record, backup))],
            };
        });

        ClusterEntry TakeCluster(ClusterEntry cluster)
        {
            if (!NeedsOwner(cluster))
            {
                return cluster;
            }

            var clusterRegion = cluster.Account == Nobody ? region : cluster.Region;
            return cluster with
            {
                Account = account,
                Region = clusterRegion,
                Subnets = [.. cluster.Subnets.Select(subnet => ZoneSubnet.Of(account, clusterRegion, subnet.Zone))],
            };
        }

        BackupEntry TakeBackup(ApiRecord record, BackupEntry backup)
        {
            if (backup.Account == Nobody)
            {
                return backup with { Account = account, Region = movedIds.Contains(backup.Backup) ? region : backup.Region };
            }

            var followsCluster = record.Find(backup.Content) is { } cluster && NeedsOwner(cluster) && cluster.Account == backup.Account;
            return followsCluster ? backup with { Account = account } : backup;
        }

        bool NeedsOwner(ClusterEntry cluster) =>
            cluster.Account == Nobody || (cluster is { IsAdopted: true, HasSharedOwner: false } && cluster.Account != account);
    }

    // After a restored KMS has replaced the endpoint, gives the old accounts' clusters and backups to this account.
    // They stay in their regions.
    private static void ReassignReplacedAccounts(ApiFile records, ApiRecordFile file, string account)
    {
        var oldAccounts = file.ReadReplacedAccounts();
        if (oldAccounts is null || oldAccounts.Contains(account))
        {
            return;
        }

        records.Change(record =>
            record with
            {
                Clusters = [.. record.Clusters.Select(cluster => oldAccounts.Contains(cluster.Account) ? cluster with { Account = account } : cluster)],
                Backups = [.. record.Backups.Select(backup => oldAccounts.Contains(backup.Account) ? backup with { Account = account } : backup)],
            }
        );
        file.DeleteReplacedAccounts();
    }
}
