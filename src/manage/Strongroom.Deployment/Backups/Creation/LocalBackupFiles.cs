using Strongroom.Client;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>Writes backups, and keeps the root keys that open them.</summary>
/// <remarks>Each region is a folder in DIR, and can have an outside repository that other deployments share.</remarks>
public sealed class LocalBackupFiles(Layout layout) : IBackupFiles
{
    private const string LostKmsMessage =
        "this deployment does not have the KMS's records. If the KMS is no longer needed, withdraw its servers: strongroom kms server delete";

    private readonly RootKeyCopies _rootKeys = new(layout);
    private readonly RegionFiles _regions = new(layout);
    private readonly ClusterControl _clusters = new(layout);

    public async Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel)
    {
        var deployed = cluster.DeployedIn(layout);
        _rootKeys.CopyKeys(_clusters.Hsms(deployed));
        var file = _regions.PrepareFileOf(backup);
        var hasKms = HasKms(cluster.Cluster) || await new KmsInBackups(layout).FindStoreAsync(deployed, cancel) is not null;
        var isKmsLost = !hasKms && await new ManualBackups(layout).LacksKmsAsync(deployed, cancel);
        try
        {
            return await WriteAsync(hasKms) with { KmsFault = isKmsLost ? LostKmsMessage : null };
        }
        catch (Exception refused) when (hasKms && refused is (HsmRefusedException or RefusalException) && !cancel.IsCancellationRequested)
        {
            // A damaged KMS must not prevent a backup of the cluster.
            return await WriteAsync(withKms: false) with { KmsFault = (refused as HsmRefusedException)?.Cause ?? refused.Message };
        }

        async Task<WrittenBackup> WriteAsync(bool withKms)
        {
            var made = await new ClusterBackup(layout, _clusters).WriteAsync(deployed, file, withKms, report: null, cancel);
            return DescribeFile(file) with { Position = made.ToPosition(), HasKms = made.KmsRecords is not null };
        }
    }

    public bool HasKms(string cluster)
    {
        try
        {
            return DeploymentFile.Read(layout).Clusters.Any(listed => listed.Cluster == cluster) && new KmsFiles(layout).Read()?.Cluster == cluster;
        }
        catch (RefusalException)
        {
            return true; // The attempt to back it up reports the error.
        }
    }

    // A restore is complete when the admins have accepted the cluster and its KMS, and their settings are in use.
    // Before that, a backup would fail or lack the KMS.
    public bool IsRestored(string cluster) =>
        DeploymentFile.Read(layout).Hsms.Any(hsm => hsm.Cluster == cluster && new HsmClusterFiles(layout, hsm.Id).ReplacesLostSite)
        && !MergeFiles.IsAnyRestored(layout, cluster);

    public string[] ReadRootVersions(IEnumerable<string> hsms) =>
        [.. hsms.Select(hsm => RootOfTrustFiles.VersionOf(layout.Hsm(HsmId.Parse(hsm)))).OfType<string>()];

    public string TargetOf(string region) => _regions.ReadTarget(region)?.Store ?? "";

    public string? KeyIdOf(string region)
    {
        try
        {
            return _regions.FindTargetRegion(region) is { } target ? BackupManifest.KeyIdOf(_regions.ReadKey(target)) : null;
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException or FormatException)
        {
            return null; // The upload reports it.
        }
    }

    public IReadOnlyList<FoundBackup> FindBackups(IReadOnlySet<string> known)
    {
        var newBackups = _regions.FindBackups(known);
        if (newBackups is [])
        {
            return [];
        }

        var sourceHsms = newBackups.Select(backup => backup.File.Hsm);
        _rootKeys.CopyKeys(DeploymentFile.Read(layout).Hsms.Where(hsm => sourceHsms.Contains(hsm.Hsm)));
        return newBackups;
    }

    public async Task<WrittenBackup> CopyBackupAsync(BackupEntry source, BackupEntry copy, CancellationToken cancel)
    {
        var file = _regions.PrepareFileOf(copy);
        return await UseFileAsync(source, CopyAsync, cancel);

        async Task<WrittenBackup> CopyAsync(string sourceFile)
        {
            await _regions.WriteCopyAsync(sourceFile, copy, cancel);
            return DescribeFile(file);
        }
    }

    public async Task DeleteBackupAsync(BackupEntry backup, CancellationToken cancel)
    {
        _regions.DeleteFileOf(backup);

        using var repository = OpenRepositoryOf(backup);
        if (repository is not null)
        {
            await RegionUpload.DeleteAsync(repository, backup.Backup, cancel, RegionUpload.NoticeEndingOf(backup));
        }
    }

    public void DeleteUnusedKeys(IEnumerable<BackupEntry> kept) => _rootKeys.DeleteUnused(kept);

    public IReadOnlyList<string> StoredRegions => _regions.RegionsWithRepository;

    public bool IsWaiting(BackupEntry backup) => _regions.AwaitsUpload(backup);

    public string ReadRepositoryVersion(string region) => _regions.ReadVersion(region);

    public string? RepositoryOf(BackupEntry backup) => _regions.FindRepositoryRegion(backup);

    // A backup whose epoch or sequences are unknown counts as outdated.
    public async Task<bool> LacksChangesAsync(BackupEntry backup, CancellationToken cancel)
    {
        if (backup is { Position: null } or { HasKms: true, Position.KmsSequence: null })
        {
            return true;
        }

        var gap = await BackupGap.FindAsync(layout, backup.Content, backup.Position, backup.Created, within: TimeSpan.FromSeconds(30), cancel);
        return gap.Exists;
    }

    public async Task UpdateNoticeAsync(string backup, ApiFile records, DateTimeOffset now, CancellationToken cancel)
    {
        var listed = Array.Find(records.Current.Backups, entry => entry.Backup == backup);
        if (listed is null || _regions.HasFileOf(listed))
        {
            return; // A backup that is still in DIR needs no notice in the repository.
        }

        using var repository = OpenRepositoryOf(listed);
        if (repository is not null)
        {
            await DeletionNotices.UpdateAsync(records, repository, await repository.ListByNameAsync(cancel), listed, now, cancel);
        }
    }

    public async Task<RegionSnapshot> StoreAsync(string region, ApiFile records, DateTimeOffset now, CancellationToken cancel)
    {
        if (_regions.Read(region) is not { } settings)
        {
            return RegionSnapshot.Nothing;
        }

        using var repository = BackupRepositories.Open(settings);
        return await new RepositoryRound(layout, records, region, repository, now).RunAsync(settings, cancel);
    }

    public Task<IReadOnlyList<string>> DeleteLostAsync(string region, ApiRecord record, PassedTime passed, CancellationToken cancel) =>
        new LostBackups(layout, region).DeleteDueAsync(record, passed, cancel);

    /// <summary>Calls the function with the path of the backup's file. A file in a repository is downloaded first, and deleted afterwards.</summary>
    public async Task<T> UseFileAsync<T>(BackupEntry backup, Func<string, Task<T>> use, CancellationToken cancel)
    {
        var file = _regions.FileOf(backup);
        using var repository = _regions.HasFileOf(backup) ? null : OpenRepositoryOf(backup);
        if (repository is null)
        {
            return await use(file);
        }

        var fetched = _regions.PrepareFileOf(backup) + ".fetched";
        try
        {
            var hash = await repository.DownloadAsync(backup.Backup + RegionUpload.Ending, version: null, fetched, cancel);
            if (!backup.MatchesHash(hash))
            {
                throw new RefusalException($"{backup.Backup} is damaged in its repository.");
            }

            return await use(fetched);
        }
        finally
        {
            BackupFile.Delete(fetched);
        }
    }

    private static WrittenBackup DescribeFile(string file)
    {
        var header = BackupFile.Read(file);
        return new(header.Hsm, BackupFile.SizeOf(file)) { HasKms = header.HasKms };
    }

    // Returns null if the backup stays in DIR.
    private IBackupRepository? OpenRepositoryOf(BackupEntry backup) =>
        _regions.FindRepositoryRegion(backup) is { } name ? BackupRepositories.Open(_regions.Read(name)!) : null;
}
