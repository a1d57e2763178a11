using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Reads a stored backup again, to find damage that its size does not show.</summary>
internal static class ReadBack
{
    public static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    /// <summary>Compares the file with the hash from its upload, and opens its manifest. Returns what is wrong, or null.</summary>
    /// <exception cref="IOException">The repository does not return the files.</exception>
    public static async Task<string?> FindDamageAsync(IBackupRepository repository, BackupEntry backup, byte[] regionKey, CancellationToken cancel)
    {
        var hash = await repository.HashAsync(backup.Backup + RegionUpload.Ending, version: null, Stream.Null, cancel);
        if (!backup.MatchesHash(hash))
        {
            return "its content has changed";
        }

        var text = await repository.ReadSmallAsync(backup.Backup + BackupManifest.Ending, version: null, cancel);
        try
        {
            var manifest = BackupManifest.Parse(text, backup.Backup);
            manifest.CheckRootKey(regionKey); // Throws if the key does not fit.
            var isSamePosition = BackupPosition.GetSortKey(manifest.Backup.Position) == BackupPosition.GetSortKey(backup.Position);
            return isSamePosition && manifest.Backup.MatchesHash(hash) ? null : "its card describes other content";
        }
        catch (IOException damaged)
        {
            return damaged.Message;
        }
    }

    /// <summary>The backups on which a restore of each cluster would rely: the newest that is whole, the newest whole one with the KMS, and the newest at all.</summary>
    public static IEnumerable<BackupEntry> Newest(ApiRecord record, RegionFiles regions) =>
        record.Clusters.SelectMany(cluster => NewestOf(record.BackupsOf(cluster), regions));

    private static IEnumerable<BackupEntry> NewestOf(IEnumerable<BackupEntry> backups, RegionFiles regions)
    {
        var ready = backups.Where(backup => backup is { State: BackupState.Ready, IsDeleted: false, IsMissing: false });
        var stored = ready.Where(backup => regions.FindRepositoryRegion(backup) is not null && !regions.AwaitsUpload(backup)).ToArray();
        var whole = Array.FindAll(stored, backup => backup.Damage is null);
        BackupEntry?[] newest = [stored.LastOrDefault(), whole.LastOrDefault(), whole.LastOrDefault(backup => backup.HasKms == true)];
        return newest.OfType<BackupEntry>().Distinct();
    }
}
