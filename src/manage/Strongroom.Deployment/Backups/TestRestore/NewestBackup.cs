using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>The backup with which a restore would begin, read from where it would be after the loss of this machine.</summary>
/// <param name="region">The region whose repository has it. Null if the backups stay in DIR.</param>
internal sealed class NewestBackup(Layout layout, BackupEntry entry, string? region)
{
    // The servers look for new files every 5 s.
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromSeconds(20);
    private readonly RegionFiles _regions = new(layout);

    public BackupEntry Entry => entry;

    /// <summary>Whether the fetched file differs from the one that was uploaded.</summary>
    public bool HasOtherHash { get; private set; }

    /// <summary>Null if the region's backups stay in DIR.</summary>
    public RegionRecord? Store => region is null ? null : _regions.Read(region);

    /// <summary>Waits briefly for a backup that has just been made.</summary>
    /// <exception cref="RefusalException">There is none, or the newest one is not in the backup repository.</exception>
    public static async Task<NewestBackup> FindAsync(Layout layout, DeployedCluster cluster, TimeProvider time, CancellationToken cancel)
    {
        var regions = new RegionFiles(layout);
        var region = regions.RegionOf(cluster);
        var poll = new PollTimer(ListingTimeout, time);

        // Repeats while the servers have yet to list a backup's file, or to upload the newest backup.
        while (true)
        {
            var fileIds = regions.ListBackups(region, cluster.Cluster);
            var record = ApiFile.ReadFrom(layout);
            var entry = record.Find(cluster.Cluster);
            var listed = entry is { Deleted: null } ? record.BackupsOf(entry).Where(backup => BackupHistory.IsSinceCreation(entry, backup)) : [];
            var newest = BackupOrder.Newest(listed.Where(backup => backup is { State: BackupState.Ready, IsDeleted: false }).Reverse());
            var awaitsUpload = newest is not null && regions.AwaitsUpload(newest);
            var unlisted = fileIds.Except(record.Backups.Select(backup => backup.Backup)).FirstOrDefault();
            if ((awaitsUpload || unlisted is not null) && !poll.IsOver)
            {
                await poll.PauseAsync(cancel);
                continue;
            }

            if (unlisted is not null)
            {
                throw new RefusalException(
                    $"{unlisted} may be the newest backup, but the servers have not listed it. They may be down.",
                    OwnCommand.In(layout, "status")
                );
            }

            if (awaitsUpload)
            {
                throw new RefusalException($"{newest!.Backup} has not reached the repository of {region}.", OwnCommand.In(layout, "status"));
            }

            // Use the repository's backup only if it is newer. An older one would hide the loss of the newest backup.
            var newestInRepository = await FindStoredAsync(regions.ReadTarget(region), cluster, cancel);
            if (newestInRepository is not null && (newest is null || BackupOrder.IsNewer(newestInRepository, newest)))
            {
                return new(layout, newestInRepository, regions.FindTargetRegion(region));
            }

            if (newest is not null)
            {
                return new(layout, newest, regions.FindRepositoryRegion(newest));
            }

            var createCommand = OwnCommand.In(layout, "backup create", "--cluster", cluster.Cluster, "--region", region);
            throw new RefusalException($"{cluster.Cluster} has no backup in {region}.", createCommand);
        }
    }

    /// <summary>Copies the backup into a folder.</summary>
    /// <returns>The copy, and the file with its root key. The latter is null if a passphrase or shares open the backup.</returns>
    public async Task<(string File, string? RootKey)> FetchAsync(string folder, CancellationToken cancel)
    {
        var name = entry.Backup + RegionUpload.Ending;
        var downloads = new DownloadFolder(folder);
        var file = downloads.FileOf(entry.Backup);
        var place = Store ?? new RegionRecord(RegionRecord.CurrentFormat, layout.RegionBackups(entry.Region));
        try
        {
            using var repository = BackupRepositories.Open(place);
            var hash = await repository.DownloadAsync(name, version: null, file, cancel);
            HasOtherHash = !entry.MatchesHash(hash);
            if (BackupFile.Read(file) is not { RootOfTrust: RootsOfTrust.InFile, Hsm: var maker })
            {
                return (file, null);
            }

            if (Store is null)
            {
                return (file, new RootKeyCopies(layout).FileOf(maker));
            }

            var manifest = await BackupManifest.ReadAsync(repository, entry.Backup, cancel);
            var key = manifest.OpenRootKey(_regions.ReadKey(region!)) ?? throw new IOException("the repository does not have its root key");
            return (file, downloads.WriteRootKey(key));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            var text = $"Cannot fetch {entry.Backup} from {place.Store}: {failed.Message}";
            throw new RefusalException(text, "Repair the repository, and make a new backup.", failed);
        }
    }

    // Returns the backup that a restore from the repository would try first, or null if there is none.
    private static async Task<BackupEntry?> FindStoredAsync(RegionRecord? repository, DeployedCluster cluster, CancellationToken cancel)
    {
        var listed = repository is null ? [] : await ListedBackup.ListAsync(repository, cancel);
        if (listed is [])
        {
            return null;
        }

        var candidates = ListedBackup.InOrderOfRestore(listed, cluster.Cluster, repository!.Store);
        var needsKms = ListedBackup.AnyWholeHasKms(candidates);
        var intact = candidates.Where(backup => backup.Fault is null).Select(backup => backup.Entry!);
        return intact.FirstOrDefault(entry => !needsKms || entry.HasKms is true or null);
    }
}
