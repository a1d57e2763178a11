using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Reads a stored backup again, to find damage that its size does not show.</summary>
internal static class ReadBack
{
    public static readonly TimeSpan Every = TimeSpan.FromDays(1);

    /// <summary>Compares the file with the hash from its upload, and opens its manifest. Returns what is wrong, or null.</summary>
    /// <exception cref="IOException">The repository does not return the files.</exception>
    public static async Task<string?> FindDamageAsync(IBackupRepository repository, BackupEntry backup, byte[] regionKey, CancellationToken cancel)
    {
        // Earlier releases have recorded no hash.
        var hash = await repository.HashAsync(backup.Backup + RegionUpload.Ending, null, Stream.Null, cancel);
        if (hash != (backup.Sha256 ?? hash))
        {
            return "its content has changed";
        }

        var text = await repository.ReadSmallAsync(backup.Backup + BackupManifest.Ending, null, cancel);
        try
        {
            var manifest = BackupManifest.Parse(text, backup.Backup);
            manifest.OpenRootKey(regionKey);
            return hash == (manifest.Backup.Sha256 ?? hash) && BackupPosition.Order(manifest.Backup.Position) == BackupPosition.Order(backup.Position)
                ? null
                : "its card describes other content";
        }
        catch (IOException damaged)
        {
            return damaged.Message;
        }
    }

    /// <summary>The backups on which a restore of each cluster would rely: the newest that is whole, the newest whole one with the KMS, and the newest at all.</summary>
    public static IEnumerable<BackupEntry> Newest(ApiRecord record, RegionFiles regions) =>
        from cluster in record.Clusters
        let stored = record
            .BackupsOf(cluster)
            .Where(backup =>
                backup is { State: BackupState.Ready, IsDeleted: false, IsMissing: false }
                && regions.RepositoryOf(backup) is not null
                && !regions.IsWaiting(backup)
            )
            .ToArray()
        from backup in new[]
        {
            stored.LastOrDefault(),
            stored.LastOrDefault(one => one.Damage is null),
            stored.LastOrDefault(one => one is { Damage: null, HasKms: true }),
        }
            .OfType<BackupEntry>()
            .Distinct()
        select backup;
}
