using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>The files of the backups that the CloudHSM API lists. Each operation can be repeated after an interruption.</summary>
public interface IBackupFiles
{
    /// <summary>Writes a backup to the file of its record, and keeps a copy of the root key that opens it.</summary>
    Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel);

    /// <summary>Whether the deployment has a KMS that makes its keys in this cluster.</summary>
    bool HasKms(string cluster);

    /// <summary>Whether a restore that is not a drill has brought this cluster here, and is complete.</summary>
    bool IsRestored(string cluster);

    /// <summary>Returns public values that identify the roots of trust of HSMs. Each change of a root of trust brings a new value.</summary>
    string[] ReadRootVersions(IEnumerable<string> hsms);

    /// <summary>The folder or bucket that gets a region's new backups; empty if they stay in DIR.</summary>
    string TargetOf(string region);

    /// <summary>The id of the region key of <see cref="TargetOf"/>. Null if there is none that can be read.</summary>
    string? KeyIdOf(string region);

    /// <summary>Whether a backup's file is in DIR, although the deployment has a repository.</summary>
    bool IsWaiting(BackupEntry backup);

    /// <summary>The one of <see cref="StoredRegions"/> whose repository has a backup, or will get it. Null if the backup stays in DIR.</summary>
    string? RepositoryOf(BackupEntry backup);

    /// <summary>Whether a restore needs changes that were made after a backup. See <see cref="Checks.BackupGap"/>.</summary>
    Task<bool> LacksChangesAsync(BackupEntry backup, CancellationToken cancel);

    /// <summary>Writes or reads the notice of a stored backup's deletion now. See <see cref="DeletionNotices"/>.</summary>
    Task UpdateNoticeAsync(string backup, ApiFile records, DateTimeOffset now, CancellationToken cancel);

    /// <summary>A text that changes when a command sets the repository of one of <see cref="StoredRegions"/>, or requests a check of it.</summary>
    string ReadRepositoryVersion(string region);

    /// <summary>Finds backups that commands have written to the regions' folders, and keeps copies of the root keys that open them.</summary>
    IReadOnlyList<FoundBackup> FindBackups(IReadOnlySet<string> known);

    /// <summary>Copies a backup to the file of another backup record.</summary>
    Task<WrittenBackup> CopyBackupAsync(BackupEntry source, BackupEntry copy, CancellationToken cancel);

    /// <summary>Deletes the backup's file, in DIR and in the backup repository.</summary>
    Task DeleteBackupAsync(BackupEntry backup, CancellationToken cancel);

    /// <summary>Deletes copies of root keys whose HSMs no longer exist and that open no backup.</summary>
    /// <param name="kept">All backups that exist.</param>
    void DeleteUnusedKeys(IEnumerable<BackupEntry> kept);

    /// <summary>The regions whose backups are in a repository outside DIR.</summary>
    IReadOnlyList<string> StoredRegions { get; }

    /// <summary>Moves backups to a region's repository, checks them, and finds out what other deployments have changed there.</summary>
    /// <param name="region">One of <see cref="StoredRegions"/>.</param>
    Task<RegionSnapshot> StoreAsync(string region, ApiFile records, DateTimeOffset now, CancellationToken cancel);

    /// <inheritdoc cref="LostBackups.DeleteDueAsync"/>
    Task<IReadOnlyList<string>> DeleteLostAsync(string region, ApiRecord record, PassedTime passed, CancellationToken cancel);
}
