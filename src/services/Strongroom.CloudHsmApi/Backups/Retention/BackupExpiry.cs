using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Backups.Schedule;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Backups.Retention;

/// <summary>The only place that decides when one of the API's backups is deleted. Each decision is made again with the current records, in the change that carries it out.</summary>
internal sealed class BackupExpiry(ApiFile records, IBackupFiles files, RegionSteps regions, TimeProvider time, PassedTime passed, ILogger log)
{
    // An extra backup stays until this many newer backups exist. That takes at least an hour.
    private const int KeptExtras = 6;

    /// <param name="isWriting">Whether this process is writing the backup with this id.</param>
    public Func<CancellationToken, Task>? FindNextStep(BackupEntry backup, Func<string, bool> isWriting)
    {
        if (CauseOfDeletion(records.Current, backup, isWriting) is not null)
        {
            return cancel => DeleteIfDueAsync(backup, isWriting, cancel);
        }

        return IsExpired(records.Current, backup) ? _ => ExpireAsync(backup) : null;
    }

    // Delete the file first. An interrupted deletion is repeated as long as the record lists the backup.
    public async Task DeleteAsync(BackupEntry backup, string cause, CancellationToken cancel)
    {
        try
        {
            await files.DeleteBackupAsync(backup, cancel);
        }
        catch (IOException failed) when (RepositoryFailures.IsRefusedDeletion(failed))
        {
            // Not an error, because a well-protected repository refuses deletions. `strongroom doctor` lists the backup.
            records.ChangeBackup(backup.Backup, entry =>
                entry with
                {
                    IsDeleted = true,
                    Refused = time.GetUtcNow(),
                    Deletion = entry.Deletion ?? time.GetUtcNow(),
                }
            );
            return;
        }

        files.DeleteUnusedKeys(records.Current.Backups.Where(other => other.Backup != backup.Backup));
        records.Change(record => record.WithoutBackup(backup.Backup));
        log.BackupDeleted(backup.Backup, cause);
    }

    private static IEnumerable<BackupEntry> NewerThan(ApiRecord record, BackupEntry backup) =>
        record.Find(backup.Content) is { } cluster ? record.BackupsOf(cluster).SkipWhile(other => other.Backup != backup.Backup).Skip(1) : [];

    // Only schedules the deletion. As in AWS, an admin who shortened the retention by mistake can restore the backup.
    private Task ExpireAsync(BackupEntry backup)
    {
        var deletion = time.GetUtcNow() + DeletionNotices.Period;
        var isExpired = false; // Decided inside the change, on the newest record.
        BackupEntry ScheduleIfExpired(ApiRecord record, BackupEntry entry)
        {
            isExpired = IsExpired(record, entry);
            return isExpired ? entry with { State = BackupState.PendingDeletion, Deletion = deletion, DeletionCause = DeletionCause.Expired } : entry;
        }

        records.ChangeSettings(backup.Content, record => record.WithBackup(backup.Backup, entry => ScheduleIfExpired(record, entry)));
        if (isExpired)
        {
            log.BackupExpired(backup.Backup, backup.Content);
            regions.ScheduleRepositorySync(backup);
        }

        return Task.CompletedTask;
    }

    private async Task DeleteIfDueAsync(BackupEntry backup, Func<string, bool> isWriting, CancellationToken cancel)
    {
        string? cause = null; // Decided inside the change, on the newest record. Null keeps the backup.
        ApiRecord MarkIfDue(ApiRecord record) => record.WithBackup(backup.Backup, entry =>
            {
                cause = CauseOfDeletion(record, entry, isWriting);
                return cause is null ? entry : entry with { IsDeleted = true };
            });

        if (backup is { IsDeleted: false, State: not BackupState.Creating })
        {
            // Another machine may just have been told to keep the backup. So read the repository and the cluster's
            // settings first, and keep the backup if that fails.
            await files.UpdateNoticeAsync(backup.Backup, records, time.GetUtcNow(), cancel);
            records.ChangeSettings(backup.Content, MarkIfDue);
        }
        else
        {
            records.Change(MarkIfDue);
        }

        if (cause is not null)
        {
            await DeleteAsync(backup, cause, cancel);
        }
    }

    // Why a backup must be deleted now; null if it must not.
    private string? CauseOfDeletion(ApiRecord record, BackupEntry backup, Func<string, bool> isWriting) =>
        backup switch
        {
            { IsDeleted: true } => backup.Refused is null ? "its deletion was interrupted or refused" : null,
            { State: BackupState.Creating, Origin: null } when !isWriting(backup.Backup) => "it was not completed",
            { State: BackupState.PendingDeletion, IsForeign: true, DeletionCause: DeletionCause.Announced } => null,
            { State: BackupState.PendingDeletion, Deletion: { } at }
                when passed.IsOver(at, DeletionNotices.Period) && (backup.DeletionCause != DeletionCause.Expired || IsReplaced(record, backup)) =>
                "it was pending deletion for 7 days",
            { State: BackupState.Ready, IsExtra: true, IsForeign: false, NeverExpires: false, Restored: null, Tags: [], Policy: null }
                when IsUnneededExtra(record, backup) => "it was an extra backup, and newer ones replace it",
            _ => null,
        };

    // Whether enough newer backups replace an extra one, and neither a cluster nor a running copy uses it as source.
    private bool IsUnneededExtra(ApiRecord record, BackupEntry backup) =>
        NewerThan(record, backup).Count(newer => newer is { State: BackupState.Ready, IsDeleted: false }) >= KeptExtras
        && IsReplaced(record, backup)
        && !record.Clusters.Any(cluster => cluster.Deleted is null && cluster.SourceBackup == backup.Backup)
        && !record.Backups.Any(copy => copy.State == BackupState.Creating && copy.Origin?.Backup == backup.Backup);

    // Copies have no cluster, so no retention policy applies to them.
    private bool IsExpired(ApiRecord record, BackupEntry backup) =>
        backup is { State: BackupState.Ready, IsDeleted: false, IsForeign: false, NeverExpires: false, Origin: null }
        && record.Find(backup.Content) is { } cluster
        && IsOlderThan(backup, TimeSpan.FromDays(cluster.RetentionDays))
        && IsReplaced(record, backup);

    // Whether a newer backup is intact, stored as safely as this one, and lacks neither its usable keys nor its KMS.
    private bool IsReplaced(ApiRecord record, BackupEntry backup) =>
        NewerThan(record, backup)
            .Reverse()
            .Any(newer =>
                newer is { State: BackupState.Ready, IsDeleted: false, IsMissing: false, Damage: null }
                && IsStoredAsSafely(newer, backup)
                && !newer.HasMoreUnusableKeysThan(backup)
                && (newer.HasKms == true || !MayHaveKms(backup, newer))
            );

    private bool IsStoredAsSafely(BackupEntry newer, BackupEntry backup)
    {
        if (files.RepositoryOf(newer) is null)
        {
            return true; // Without a repository, no backup is uploaded.
        }

        // A backup that waits for its upload replaces only one that also waits.
        return files.IsWaiting(newer) ? files.IsWaiting(backup) : WasReadBackRecently(newer);
    }

    // HasKms is null in backups of earlier releases. Assume true if `newer` failed to copy a KMS, or one exists now.
    private bool MayHaveKms(BackupEntry backup, BackupEntry newer) => backup.HasKms ?? (newer.KmsFault is not null || files.HasKms(backup.Content));

    // The servers download and verify the newest backup daily, so a check older than two days is overdue.
    private bool WasReadBackRecently(BackupEntry backup) =>
        backup is { Sha256: not null, Checked: { } checkedAt } && (time.GetUtcNow() - checkedAt).Duration() < TimeSpan.FromDays(2);

    private bool IsOlderThan(BackupEntry backup, TimeSpan age)
    {
        var keptSince = backup.Restored ?? backup.Created;
        return passed.IsOver(keptSince + age, age);
    }
}
