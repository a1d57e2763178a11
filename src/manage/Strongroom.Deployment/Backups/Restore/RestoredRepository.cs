using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>
/// Chooses the repository and the region key of a restored cluster. Those in the backup may have been replaced since. Those of the command may be a copy and
/// an outdated key. So the repository's content decides between the two. A forged manifest can't bring in a third place or key.
/// </summary>
internal sealed class RestoredRepository(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress)
{
    private const string CredentialsAdvice = "If these credentials can delete, choose others with `strongroom backup repository set`.";

    private readonly RegionFiles _regions = new(layout);

    // How recently a key was in use, in ascending order.
    private enum KeyUse
    {
        NotRecent,
        NewestBackup,
        AfterAllBackups,
    }

    private string Region => _regions.FindTargetRegion(_regions.RegionOf(cluster)) ?? _regions.RegionOf(cluster);

    /// <summary>Chooses between the repository settings from the backup and those of the restore command.</summary>
    /// <remarks>
    /// The backup's settings are preferred, because the command's credentials may allow more than is needed.
    /// The command's are used if the backup's don't work here, or if the cluster has moved to that repository since.
    /// </remarks>
    /// <param name="isChosenHere">Whether the deployment had its repository before the restore.</param>
    public async Task ChooseRepositoryAsync(RegionRecord source, string? key, bool isChosenHere, CancellationToken cancel)
    {
        RegionRecord? working = null; // The restored settings, if they work here.
        try
        {
            if (_regions.Read(Region) is { } restored)
            {
                key = Convert.ToHexStringLower(_regions.ReadKey(Region));
                if (source.Store == restored.Store && source.S3Encryption is null)
                {
                    source = source with { S3Encryption = restored.S3Encryption, S3KmsKey = restored.S3KmsKey };
                }

                await BackupRepositories.RequireListableAsync(restored, cancel);
                working = restored;
            }
        }
        catch (RefusalException unusable)
        {
            progress.Warning(
                $"The backup's own settings for the repository don't work here, so those of this command replace them. {unusable.Message}\n"
                    + $"Older logs are now read from {source.Store}. If that is a copy without the folder logs, copy that folder too.\n"
                    + CredentialsAdvice
            );
        }

        if (working is not null)
        {
            var mayBeReplaced = !isChosenHere && !HasLocation(source, working.Store);
            var wasReplaced = mayBeReplaced && await IsNamedByNewestBackupAsync(source, cancel);
            if (!wasReplaced)
            {
                return;
            }

            progress.Warning($"{source.Store} has replaced {working.Store} since the backup was made, so the restored cluster uses it.\n{CredentialsAdvice}");
        }

        if (key is not null)
        {
            _regions.Replace(Region, source, key, hasLogs: true);
        }
    }

    /// <summary>Uses the given region key if the repository shows that it is newer than the restored one.</summary>
    /// <returns>The operator's next step if both keys are outdated. Otherwise null.</returns>
    public async Task<RefusalException?> ChooseKeyAsync(RegionRecord repository, ListedBackup[] listed, string? given, CancellationToken cancel)
    {
        if (!new RegionKeyFile(_regions.KeyFile(Region)).Exists)
        {
            return null;
        }

        var restored = _regions.ReadKeyText(Region);
        var restoredUse = await FindLatestKeyUseAsync(repository, listed, restored, cancel);
        if (given is not null && KeyIdOf(given) != KeyIdOf(restored))
        {
            if (await FindLatestKeyUseAsync(repository, listed, given, cancel) > restoredUse)
            {
                _regions.Replace(Region, repository, given);
                progress.Done($"it uses the region key {KeyIdOf(given)} from --region-key, which has replaced the key {KeyIdOf(restored)}");
                return null;
            }

            progress.Warning(
                $"The restored cluster keeps the region key {KeyIdOf(restored)}. Nothing in {repository.Store} shows that the key from --region-key is newer."
            );
        }

        if (restoredUse != KeyUse.NotRecent || FindNewestManifest(listed)?.RegionKeyId is not { } newestKeyId)
        {
            return null;
        }

        return new(
            $"The restored cluster has the region key {KeyIdOf(restored)}, but its newest backup in {repository.Store} has the key {newestKeyId}. "
                + "It can't read the stored logs, and would use the replaced key for new logs and backups.",
            $"Choose the key {newestKeyId} again: {OwnCommand.In(layout, "backup repository set", "LOCATION", "--region", Region)} --region-key FILE"
        );
    }

    private static string KeyIdOf(string key) => BackupManifest.KeyIdOf(Convert.FromHexString(key));

    private static bool HasLocation(RegionRecord repository, string? name) => repository.Store.TrimEnd('/') == name?.TrimEnd('/');

    private BackupManifest? FindNewestManifest(IEnumerable<ListedBackup> listed) =>
        listed.FirstOrDefault(backup => backup.Entry?.Content == cluster.Cluster)?.Manifest;

    // Whether this is the cluster's own repository and not a copy of it. Manifests in a copy still name the original.
    private async Task<bool> IsNamedByNewestBackupAsync(RegionRecord source, CancellationToken cancel)
    {
        var listed = await ListedBackup.ListAsync(source, cancel);
        var newest = FindNewestManifest(listed.Where(backup => backup.Entry?.NamedStore is not null));
        return HasLocation(source, newest?.Backup.NamedStore);
    }

    private async Task<KeyUse> FindLatestKeyUseAsync(RegionRecord repository, ListedBackup[] listed, string key, CancellationToken cancel)
    {
        var keyId = KeyIdOf(key);
        var newest = FindNewestManifest(listed);
        var backupsWithKey = Array.FindAll(listed, backup => backup.Manifest?.RegionKeyId == keyId);
        if (backupsWithKey is [])
        {
            var logs = new LogRepository(repository, Convert.FromHexString(key), cluster.Cluster);
            return await CanDecryptLogsAsync(logs, cancel) ? KeyUse.AfterAllBackups : KeyUse.NotRecent;
        }

        // A newer backup of another cluster also counts: the key may have changed after this cluster was deleted.
        var isUsedLater = backupsWithKey.Any(backup => backup.Entry!.Content != cluster.Cluster && backup.Entry.Created > newest?.Backup.Created);
        return newest?.RegionKeyId == keyId || isUsedLater ? KeyUse.NewestBackup : KeyUse.NotRecent;
    }

    // Whether the region key of `logs` decrypts the newest log of any source. Logs use a new key within seconds, long
    // before a backup does. The newly restored HSM is skipped, because its log always uses the restored key.
    private async Task<bool> CanDecryptLogsAsync(LogRepository logs, CancellationToken cancel)
    {
        try
        {
            var sources = await logs.ListSourcesAsync(cancel);
            var newHsms = new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Hsm);
            foreach (var source in sources.Except(newHsms))
            {
                var (pieces, growing) = await logs.ListFilesAsync(source, cancel);
                if (growing.Max(StringComparer.Ordinal) is { } newestGrowing)
                {
                    pieces.AddRange(await logs.ListPiecesAsync(source, newestGrowing, cancel));
                }

                if (pieces.MaxBy(piece => piece.Written) is { } lastPiece && await logs.TryGetAsync(source, lastPiece, cancel) is not null)
                {
                    return true;
                }
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            progress.Warning($"The region key was not compared with the logs in {logs.Record.Store}: {failed.Message}");
        }

        return false;
    }
}
