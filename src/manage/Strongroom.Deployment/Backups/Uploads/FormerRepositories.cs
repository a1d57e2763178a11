using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>The repositories that a region had before its present one.</summary>
/// <remarks>A change of the repository copies this machine's backups. Each original stays until it expires.</remarks>
internal sealed class FormerRepositories(Layout layout, string region)
{
    // A repository that is switched off would hold up each round.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    private readonly FormerRepositoryFiles _files = new(layout, region);
    private readonly RegionFiles _regions = new(layout);

    /// <summary>Tests replace this to get a repository that fails.</summary>
    public Func<RegionRecord, IBackupRepository> Open { get; init; } = BackupRepositories.Open;

    /// <exception cref="RefusalException">Some backups were not copied.</exception>
    public async Task CopyToAsync(RegionRecord present, CancellationToken cancel)
    {
        using var heldLock = _files.Lock();

        // A killed run leaves a downloaded backup behind. Delete it, because it may contain keys that were deleted.
        _files.DeleteDownloads();
        string? failure = null;
        foreach (var file in _files.Pending)
        {
            var former = RegionFiles.ReadFile(file)!;
            try
            {
                _files.MarkCopied(file, former, await CopyAsync(former, present, cancel));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                var logs = FormerLogFiles.ListComplete(layout, region).Where(files => files.TryRead()?.Record.Store == former.Store);
                var paths = file + string.Concat(logs.Select(files => $" and the folder {files.Folder}"));
                failure =
                    $"New backups go to {present.Store}, but older ones were not copied there from {former.Store}: {error.Message}\nRepair that. The servers keep trying. If {former.Store} is permanently lost, delete {paths}.";
            }
        }

        if (failure is not null)
        {
            throw new RefusalException(failure);
        }
    }

    /// <summary>Deletes a backup from the former repositories once it no longer exists in the present one.</summary>
    /// <remarks><c>strongroom doctor</c> reports failures.</remarks>
    /// <param name="exists">Whether the API lists a backup, or the present repository has it.</param>
    public async Task ExpireAsync(Func<string, bool> exists, DateTimeOffset now, CancellationToken cancel)
    {
        foreach (var (file, originals) in _files.WithOriginals)
        {
            var hasFailedRecently = originals.Failed is { } lastFailure && (now - lastFailure).Duration() < RetryAfter;
            if (hasFailedRecently || originals.Backups.All(exists))
            {
                continue;
            }

            var remaining = originals.Backups.ToList();
            string? cause = null;
            try
            {
                using var repository = Open(originals.Store);
                foreach (var backup in originals.Backups.Where(backup => !exists(backup)))
                {
                    try
                    {
                        await RegionUpload.DeleteAsync(repository, backup, cancel);
                        remaining.Remove(backup);
                    }
                    catch (DeletionRefusedException refusal)
                    {
                        cause = refusal.Message;
                    }
                }
            }
            catch (IOException error)
            {
                cause = error.Message;
            }

            DateTimeOffset? failed = cause is null ? null : now;
            FormerRepositoryFiles.WriteOriginals(file, new FormerRepositoryFiles.Originals(originals.Store, [.. remaining], failed, cause));
        }
    }

    // Copies this deployment's backups. Returns the ids of those that the former repository still has.
    private async Task<string[]> CopyAsync(RegionRecord former, RegionRecord present, CancellationToken cancel)
    {
        var finished = ApiFile.ReadFrom(layout).Backups.Where(backup => backup is { IsForeign: false, State: not BackupState.Creating });
        var ownBackups = finished.Where(backup => _regions.FindRepositoryRegion(backup) == region && !_regions.AwaitsUpload(backup)).Reverse().ToArray();
        if (ownBackups.Length == 0 || (former.Store, former.S3Endpoint) == (present.Store, present.S3Endpoint))
        {
            return [];
        }

        using var target = Open(present);
        var targetFiles = await target.ListByNameAsync(cancel);
        var isFolderGone = former.Bucket is null && !FolderRepository.Exists(former);
        if (isFolderGone && ownBackups.All(backup => backup.IsDeleted || RegionUpload.IsListed(targetFiles, backup)))
        {
            return []; // The folder was renamed, or is mounted elsewhere now.
        }

        using var source = Open(former);
        var sourceFiles = await source.ListByNameAsync(cancel);
        ownBackups = [.. ownBackups.Where(backup => sourceFiles.ContainsKey(backup.Backup + RegionUpload.Ending))];

        foreach (var backup in ownBackups.Where(backup => !backup.IsDeleted))
        {
            // An earlier run may have copied the backup, or both repositories may be the same place.
            var isIntactInTarget =
                RegionUpload.IsListed(targetFiles, backup) && await ReadBack.FindDamageAsync(target, backup, _regions.ReadKey(region), cancel) is null;
            if (!isIntactInTarget)
            {
                await CopyAsync(source, target, backup, cancel);
            }
        }

        return [.. ownBackups.Select(backup => backup.Backup)];
    }

    // Copies one backup. A damaged one is skipped, so that it does not block the others, and is later reported missing.
    private async Task CopyAsync(IBackupRepository source, IBackupRepository target, BackupEntry backup, CancellationToken cancel)
    {
        var downloaded = _files.DownloadFileOf(backup);
        try
        {
            var hash = await source.DownloadAsync(backup.Backup + RegionUpload.Ending, version: null, downloaded, cancel);
            if (backup.MatchesHash(hash))
            {
                if (backup.IsAnnounced)
                {
                    await target.AnnounceAsync(backup.Backup + Notices.Deleting, cancel);
                }

                await RegionUpload.PutAsync(layout, target, _regions.ReadKey(region), backup, downloaded, cancel);
            }
        }
        finally
        {
            BackupFile.Delete(downloaded);
        }
    }
}
