namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>Orders the backups that this machine has made or found.</summary>
public static class BackupHistory
{
    /// <summary>
    /// Sorts backups from the oldest to the newest state of the cluster. An automatic backup is appended, because it
    /// copied the running cluster. A backup that was found as a file can have any age, so it is inserted by age.
    /// </summary>
    /// <param name="listed">The cluster's backups, in the order in which they were made or found.</param>
    public static List<BackupEntry> Sort(ClusterEntry cluster, IEnumerable<BackupEntry> listed)
    {
        var history = new List<BackupEntry>();
        foreach (var backup in listed)
        {
            var index = backup.IsFound ? history.FindLastIndex(other => !IsOlder(cluster, backup, other)) + 1 : history.Count;
            history.Insert(index, backup);
        }

        return history;
    }

    /// <summary>Whether a backup is of this cluster, and not of a deleted cluster with the same id.</summary>
    public static bool IsSinceCreation(ClusterEntry cluster, BackupEntry backup) =>
        backup.ClusterMade is { } made ? made == cluster.Created : backup.Created >= cluster.Created;

    // A backup of a deleted cluster with the same id is always older, even if it has a higher epoch. Otherwise the
    // positions decide. Dates are the last resort, because clocks can be wrong.
    private static bool IsOlder(ClusterEntry cluster, BackupEntry backup, BackupEntry other)
    {
        if (IsSinceCreation(cluster, backup) != IsSinceCreation(cluster, other))
        {
            return !IsSinceCreation(cluster, backup);
        }

        return backup.Position is null || other.Position is null ? backup.Created < other.Created : BackupOrder.IsNewer(other, backup);
    }
}
