using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// Keeps a backup's state equal to the notice of its deletion in the repository. So every machine that uses the
/// repository shows a scheduled deletion, and can cancel it. A change of the state is written to the repository.
/// Otherwise, the state follows the repository.
/// </summary>
public static class DeletionNotices
{
    /// <summary>How long a backup is kept after its deletion was announced.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(7);

    // A notice that is later than this gets its full period.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    /// <param name="snapshot">The backup's entry. It must have been read before the files were listed.</param>
    internal static async Task UpdateAsync(
        ApiFile records,
        IBackupRepository repository,
        IReadOnlyDictionary<string, StoredFile> files,
        BackupEntry snapshot,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var name = snapshot.Backup + Notices.Deleting;
        var isPending = snapshot.State == BackupState.PendingDeletion;
        var hasNotice = files.HasNotice(name); // snapshot.IsAnnounced is what this machine has last recorded.
        if (snapshot.IsDeleted || snapshot.State == BackupState.Creating)
        {
            // The repository has refused the deletion. Another machine has since cancelled it by removing the notice.
            if (snapshot.Refused is not null && isPending && !hasNotice && RegionUpload.IsListed(files, snapshot))
            {
                records.ChangeBackup(snapshot.Backup, entry =>
                    entry == snapshot ? WithNoticeState(entry, isAnnounced: false, now) with { IsDeleted = false, Refused = null } : entry
                );
            }

            return;
        }

        // If none of the backup's files is left, `strongroom backup prune` has deleted it. An empty listing does not
        // prove that, because the repository's disk may not be mounted.
        bool IsOfBackup(string file) => file.StartsWith(snapshot.Backup + ".", StringComparison.Ordinal);
        if (snapshot.IsAnnounced && files.Count > 0 && !files.Keys.Any(IsOfBackup))
        {
            records.ChangeBackup(snapshot.Backup, entry => entry with { IsDeleted = true });
        }
        else if (isPending != snapshot.IsAnnounced) // The state has changed here, so the repository must follow.
        {
            if (isPending != hasNotice)
            {
                await (isPending ? repository.AnnounceAsync(name, cancel) : repository.WithdrawAsync(name, cancel));
            }

            var endOfPeriod = now + Period;
            records.ChangeBackup(snapshot.Backup, entry =>
                entry with
                {
                    IsAnnounced = isPending,
                    Deletion = endOfPeriod - entry.Deletion > MaxDelay ? endOfPeriod : entry.Deletion,
                }
            );
        }
        else if (hasNotice != isPending && RegionUpload.IsListed(files, snapshot))
        {
            // Another machine has added or removed the notice. IsListed rules out a disk that is not mounted.
            records.ChangeBackup(snapshot.Backup, entry =>
            {
                var isUnchanged = entry.State == snapshot.State && entry.IsAnnounced == snapshot.IsAnnounced;
                return isUnchanged && !entry.IsDeleted ? WithNoticeState(entry, hasNotice, now) : entry;
            });
        }
    }

    private static BackupEntry WithNoticeState(BackupEntry entry, bool isAnnounced, DateTimeOffset now) =>
        isAnnounced
            ? entry with
            {
                State = BackupState.PendingDeletion,
                Deletion = now + Period,
                DeletionCause = DeletionCause.Announced,
                IsAnnounced = true,
            }
            : entry with
            {
                State = BackupState.Ready,
                Deletion = null,
                Restored = now,
                IsAnnounced = false,
            };
}
