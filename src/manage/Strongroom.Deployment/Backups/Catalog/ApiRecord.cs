namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>
/// The data that the CloudHSM API stores in addition to strongroom.json and the HSMs' own stores: owners, subnets, tags, backups, and unfinished steps.
/// </summary>
/// <param name="Clusters">The clusters, including those that were deleted recently or still have backups.</param>
/// <param name="Backups">The backups of all regions, in the order in which they were made or found. Their dates may come from a wrong clock.</param>
public sealed record ApiRecord(int Format, ClusterEntry[] Clusters, BackupEntry[] Backups)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    public static ApiRecord Empty { get; } = new(CurrentFormat, [], []);

    /// <summary>The regions' repositories that can't be used now. Null if none has ever failed.</summary>
    public RepositoryFault[]? StoreFaults { get; init; }

    public ClusterEntry? Find(string cluster) => Clusters.FirstOrDefault(entry => entry.Cluster == cluster);

    /// <summary>Adds a cluster, or replaces the one with the same id.</summary>
    public ApiRecord With(ClusterEntry changed) => this with { Clusters = ReplaceOrAdd(Clusters, changed, entry => entry.Cluster) };

    /// <summary>Adds a backup, or replaces the one with the same id.</summary>
    public ApiRecord With(BackupEntry changed) => this with { Backups = ReplaceOrAdd(Backups, changed, entry => entry.Backup) };

    /// <summary>Returns the same object if the backup does not exist or does not change.</summary>
    public ApiRecord WithBackup(string id, Func<BackupEntry, BackupEntry> change)
    {
        if (Array.Find(Backups, entry => entry.Backup == id) is not { } old)
        {
            return this;
        }

        var changed = change(old);
        return changed == old ? this : With(changed);
    }

    public ApiRecord WithoutBackup(string id) => this with { Backups = [.. Backups.Where(entry => entry.Backup != id)] };

    /// <summary>The cluster's own backups, oldest first. Backups that belong to an earlier owner of the same cluster id are not included.</summary>
    public IEnumerable<BackupEntry> BackupsOf(ClusterEntry cluster) =>
        BackupHistory.Sort(
            cluster,
            Backups.Where(backup =>
                backup is { Origin: null, IsForeign: false }
                && backup.Content == cluster.Cluster
                && backup.Account == cluster.Account
                && backup.Region == cluster.Region
            )
        );

    /// <summary>The backup that a cluster's first HSM loads: the newest, or else the cluster's source backup.</summary>
    public BackupEntry? BackupToRestore(ClusterEntry cluster) =>
        BackupsOf(cluster)
            .LastOrDefault(backup => backup is { State: BackupState.Ready, IsDeleted: false, Damage: null } && BackupHistory.IsSinceCreation(cluster, backup))
        ?? Backups.FirstOrDefault(backup => backup.State == BackupState.Ready && backup.Backup == cluster.SourceBackup);

    /// <summary>The newest backup since the cluster was created, even if it is not finished; null if there is none.</summary>
    public BackupEntry? LastBackupOf(ClusterEntry cluster) => BackupsOf(cluster).LastOrDefault(backup => BackupHistory.IsSinceCreation(cluster, backup));

    /// <summary>Whether a cluster has a quorum, and an HSM on this machine that can ask its admins.</summary>
    public bool NeedsApprovals(string cluster) => Find(cluster) is { HasQuorum: true, IsDeployed: true, Deleted: null };

    private static T[] ReplaceOrAdd<T>(T[] entries, T changed, Func<T, string> idOf)
    {
        bool HasSameId(T entry) => idOf(entry) == idOf(changed);
        var replaced = entries.Select(entry => HasSameId(entry) ? changed : entry);
        return entries.Any(HasSameId) ? [.. replaced] : [.. entries, changed];
    }
}
