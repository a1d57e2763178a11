namespace Strongroom.Deployment.Backups.Records;

/// <summary>
/// A deployment that does not serve AWS's APIs has no accounts, but it has clusters and automatic backups. When the deployment gets an endpoint, these clusters
/// and backups are assigned to the endpoint's first account and its region.
/// </summary>
public static class Ownership
{
    /// <summary>The account of clusters and backups that have no account yet.</summary>
    public const string Nobody = "";

    /// <summary>
    /// Assigns clusters and backups without an account to this account. Also assigns the clusters that commands created, because the first account changes when
    /// the KMS joins other servers. Can be repeated after an interruption.
    /// </summary>
    public static void Take(ApiFile records, Layout layout, string account, string region)
    {
        TakeFromReplaced(records, layout.ReplacedAccountsFile, account);

        // Move the files first. If this is interrupted, the record still shows that the backups have no account.
        var moved = records
            .Current.Backups.Where(backup => backup.Account == Nobody && IsMoved(layout, backup, region))
            .Select(backup => backup.Backup)
            .ToHashSet();
        records.Change(record =>
            record.Clusters.Any(IsFree) || record.Backups.Any(backup => backup.Account == Nobody)
                ? record with
                {
                    Clusters =
                    [
                        .. record.Clusters.Select(cluster =>
                            !IsFree(cluster)
                                ? cluster
                                : cluster with
                                {
                                    Account = account,
                                    Region = cluster.Account == Nobody ? region : cluster.Region,
                                    Subnets =
                                    [
                                        .. cluster.Subnets.Select(subnet =>
                                            ZoneSubnet.Of(account, cluster.Account == Nobody ? region : cluster.Region, subnet.Zone)
                                        ),
                                    ],
                                }
                        ),
                    ],
                    Backups =
                    [
                        .. record.Backups.Select(backup =>
                            backup.Account != Nobody
                                ? record.Find(backup.Content) is { } cluster && IsFree(cluster) && cluster.Account == backup.Account
                                    ? backup with
                                    {
                                        Account = account,
                                    }
                                    : backup
                                : backup with
                                {
                                    Account = account,
                                    Region = moved.Contains(backup.Backup) ? region : backup.Region,
                                }
                        ),
                    ],
                }
                : record
        );

        bool IsFree(ClusterEntry cluster) => cluster.Account == Nobody || (cluster is { IsAdopted: true, HasSharedOwner: false } && cluster.Account != account);
    }

    // A restored KMS has replaced the endpoint and its accounts. Their clusters and backups stay in their regions.
    private static void TakeFromReplaced(ApiFile records, string file, string account)
    {
        var replaced = File.Exists(file) ? File.ReadAllLines(file) : null;
        if (replaced is null || replaced.Contains(account))
        {
            return;
        }

        records.Change(record =>
            record with
            {
                Clusters = [.. record.Clusters.Select(cluster => replaced.Contains(cluster.Account) ? cluster with { Account = account } : cluster)],
                Backups = [.. record.Backups.Select(backup => replaced.Contains(backup.Account) ? backup with { Account = account } : backup)],
            }
        );
        File.Delete(file);
    }

    // Moves the backup's file to the new region, and returns whether it is there. A backup in a store outside DIR stays in its region.
    private static bool IsMoved(Layout layout, BackupEntry backup, string region)
    {
        var (from, to) = (FileIn(backup.Region), FileIn(region));
        if (from != to && File.Exists(from))
        {
            Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
            DurableFile.Rename(from, to);
        }

        return File.Exists(to);

        string FileIn(string folder) => Path.Combine(layout.RegionBackups(folder), backup.Backup + ".backup");
    }
}
