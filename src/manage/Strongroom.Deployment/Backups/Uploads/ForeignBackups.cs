using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>The backups that one other deployment has made of one cluster, in one region's repository.</summary>
/// <param name="Backups">Oldest first; never empty.</param>
internal sealed record ForeignBackups(BackupEntry[] Backups)
{
    /// <summary>A deployment that runs makes a backup every day.</summary>
    public static readonly TimeSpan SilentAfter = TimeSpan.FromDays(2);

    public BackupEntry Newest => Backups[^1];

    // Groups by cluster and machine. A restored cluster has the id of its original, but its own time of creation.
    public static IEnumerable<ForeignBackups> GroupByMachine(ApiRecord record, string region) =>
        record
            .Backups.Where(backup => backup.IsForeign && (backup.Store ?? backup.Region) == region)
            .GroupBy(backup => (backup.Content, backup.ClusterMade))
            .SelectMany(SplitByMachine)
            .Select(ofMachine => new ForeignBackups([.. ofMachine.OrderBy(backup => backup.Created)]));

    public bool IsSilent(DateTimeOffset now) => now - Newest.Created > SilentAfter;

    /// <summary>Whether a backup is the newest, or the newest with the KMS and only usable keys, and no stored backup of this deployment replaces it.</summary>
    public bool IsIrreplaceable(BackupEntry backup, ApiRecord record, RegionFiles regions)
    {
        var lastComplete = Backups.LastOrDefault(other => IsReady(other) && other.HasKms != false && other.Position is not { UnusableKeys: > 0 });
        return (backup == Backups.LastOrDefault(IsReady) || backup == lastComplete) && !record.Backups.Any(Replaces);

        bool Replaces(BackupEntry newer) =>
            newer is { IsForeign: false, State: BackupState.Ready, IsMissing: false, IsDeleted: false, Damage: null }
            && newer.Content == backup.Content
            && newer.Created > backup.Created
            && (newer.HasKms == true || backup.HasKms == false)
            && !newer.HasMoreUnusableKeysThan(backup)
            && regions.FindRepositoryRegion(newer) is not null
            && !regions.AwaitsUpload(newer);
    }

    // Groups a cluster's backups by the machine that made them. Backups that name a common HSM are of the same machine.
    private static List<List<BackupEntry>> SplitByMachine(IEnumerable<BackupEntry> backups)
    {
        var groups = new List<List<BackupEntry>>();
        foreach (var backup in backups)
        {
            var overlapping = groups.FindAll(members => members.SelectMany(HsmsOf).Intersect(HsmsOf(backup)).Any());
            List<BackupEntry> merged = [.. overlapping.SelectMany(members => members), backup];
            groups = [.. groups.Except(overlapping), merged];
        }

        return groups;

        static IEnumerable<string?> HsmsOf(BackupEntry backup) => [backup.Hsm, .. backup.Hsms ?? []];
    }

    private static bool IsReady(BackupEntry backup) => backup.State == BackupState.Ready;
}
