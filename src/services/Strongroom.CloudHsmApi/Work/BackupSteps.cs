using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Deployment.Api.Backups;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Work;

/// <summary>Makes, copies and deletes backups when they are due.</summary>
internal sealed class BackupSteps(
    ApiFile records,
    IHsmFleet fleet,
    IBackupFiles files,
    RegionSteps regions,
    string account,
    TimeProvider time,
    PassedTime passed,
    ILogger log
)
{
    /// <summary>How long a backup is kept after its deletion was decided. Until then, RestoreBackup can cancel the deletion.</summary>
    public static readonly TimeSpan DeletedAfter = TimeSpan.FromDays(7);

    private static readonly TimeSpan MakeEvery = TimeSpan.FromHours(24);

    // People who create a cluster with commands add its users and keys next. The first backup waits for them.
    private static readonly TimeSpan FirstAfter = TimeSpan.FromMinutes(5);

    // The KMS may have been unreadable only for a moment, for example while it started.
    private static readonly TimeSpan RetryKmsAfter = TimeSpan.FromMinutes(1);

    // The backups that this process is writing. If the record lists another backup as being written, that backup was interrupted.
    private readonly HashSet<string> _writing = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>
    /// Whether an active cluster needs a backup: it has none, its newest one is a day old or lacks the KMS, or its HSMs or their roots have changed. A new
    /// automatic backup is the newest, whatever its date is. So a clock that was set forward and back causes only one backup, not one after the other.
    /// </summary>
    public bool IsDue(ClusterEntry cluster) =>
        cluster is { IsDeployed: true, Stage: ClusterStage.Active }
        && (
            records.Current.LastBackupOf(cluster) is not { } last
                ? !cluster.IsAdopted || IsPast(cluster.Created, FirstAfter)
                : IsPast(last.Created, MakeEvery)
                    || last.Hsms?.Order().SequenceEqual(HsmsOf(cluster)) == false
                    || HasNewRoot(cluster)
                    || NeedsKms(cluster, last)
                    || MayHaveLostKms(cluster, last)
        );

    /// <exception cref="DeploymentException">No HSM has anything to back up.</exception>
    /// <returns>The backup's id.</returns>
    public async Task<string> MakeAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        if ((await fleet.DescribeAsync(cluster.Cluster, cancel)).Hsms is { Length: > 0 } hsms && hsms.All(hsm => hsm.State == HsmState.Unaccepted))
        {
            throw new DeploymentException("there is no new backup until an admin has accepted the restored users and keys (strongroom store accept)");
        }

        var backup = new BackupEntry(
            "backup-" + ResourceName.Draw(),
            cluster.Account,
            cluster.Region,
            cluster.Cluster,
            cluster.HsmType,
            cluster.Mode,
            BackupState.Creating,
            Now
        )
        {
            ClusterMade = cluster.Created,
            Hsms = HsmsOf(cluster),
            RootVersions = files.RootVersions(HsmsOf(cluster)),
        };
        Write(backup.Backup, isWriting: true);
        try
        {
            records.Change(record => record.With(backup));
            var written = await files.BackupAsync(cluster, backup, cancel);
            Keep(backup, written);
            log.BackupMade(backup.Backup, cluster.Cluster);
            if (written.KmsFault is { } cause)
            {
                log.BackupLacksKms(backup.Backup, cluster.Cluster, cause);
            }

            return backup.Backup;
        }
        finally
        {
            Write(backup.Backup, isWriting: false);
        }
    }

    /// <summary>Finds backups that commands have written to the regions' folders, and adds them to the API's records.</summary>
    public void FollowFiles()
    {
        if (files.FindBackups(records.Current.Backups.Select(backup => backup.Backup).ToHashSet()) is not { Count: > 0 } found)
        {
            return;
        }

        records.Change(record =>
            found
                .Where(backup => record.Backups.All(known => known.Backup != backup.Backup))
                .OrderBy(backup => backup.Written)
                .Aggregate(record, (with, backup) => with.With(Entry(with, backup)))
        );
        foreach (var backup in found)
        {
            regions.Hurry(backup.Region);
        }
    }

    private BackupEntry Entry(ApiRecord record, FoundBackup found)
    {
        var cluster = record.Find(found.File.Cluster);
        return new BackupEntry(
            found.Backup,
            cluster?.Account ?? account,
            found.Region,
            found.File.Cluster,
            cluster?.HsmType ?? HsmTypes.Newest,
            found.File.Mode,
            BackupState.Ready,
            found.Written
        )
        {
            Hsm = found.File.Hsm,
            Bytes = found.Bytes,
            IsFound = true,
            Restored = Now,
            Position = found.Position,
            HasKms = found.File.HasKms,
            ClusterMade = cluster?.Created.ToUnixTimeSeconds() <= found.Written.ToUnixTimeSeconds() ? cluster!.Created : null,
            Hsms = cluster is null ? null : HsmsOf(cluster),
        };
    }

    /// <summary>The next step of a backup; null if there is none.</summary>
    public Func<CancellationToken, Task>? Next(BackupEntry backup) =>
        backup switch
        {
            { State: BackupState.Creating, IsDeleted: false, Origin: { } origin } => cancel => CopyAsync(backup, origin, cancel),
            _ when CauseOfDeletion(backup) is not null => cancel => DeleteIfDueAsync(backup, cancel),
            { State: BackupState.Ready } when IsExpired(records.Current, backup) => _ => ExpireAsync(backup),
            _ => null,
        };

    private async Task CopyAsync(BackupEntry copy, BackupOrigin origin, CancellationToken cancel)
    {
        if (records.Current.Backups.FirstOrDefault(backup => backup.Backup == origin.Backup) is not { } source)
        {
            await DeleteAsync(copy, $"{origin.Backup}, which it was to copy, is gone", cancel);
            return;
        }

        Keep(copy, await files.CopyBackupAsync(source, copy, cancel));
    }

    private void Keep(BackupEntry backup, WrittenBackup written)
    {
        Change(backup, entry =>
            entry with
            {
                State = BackupState.Ready,
                Hsm = written.Hsm,
                Bytes = written.Bytes,
                Position = written.Position ?? entry.Position,
                HasKms = written.HasKms,
                KmsFault = written.KmsFault,
                IsMissing = false,
            }
        );
        regions.Hurry(backup.Region);
    }

    // The backup is not deleted immediately. As in AWS, an administrator who shortened the retention period by mistake can still restore it.
    private Task ExpireAsync(BackupEntry backup)
    {
        var isExpired = false;
        records.ChangeSettings(backup.Content, record =>
            With(record, backup, entry =>
                (isExpired = IsExpired(record, entry)) ? entry with { State = BackupState.PendingDeletion, Deletion = Now + DeletedAfter } : entry
            )
        );
        if (isExpired)
        {
            log.BackupExpired(backup.Backup, backup.Content);
        }

        return Task.CompletedTask;
    }

    // Why a backup must be deleted now; null if it must not.
    private string? CauseOfDeletion(BackupEntry backup) =>
        backup switch
        {
            { IsDeleted: true } => "its deletion was interrupted",
            { State: BackupState.Creating, Origin: null } when !IsWriting(backup.Backup) => "it was not completed",
            { State: BackupState.PendingDeletion, Deletion: { } at } when passed.IsOver(at, DeletedAfter) => "it was pending deletion for 7 days",
            _ => null,
        };

    // Checks again, because the backup may have been restored or completed since this step was planned.
    private Task DeleteIfDueAsync(BackupEntry backup, CancellationToken cancel)
    {
        string? cause = null;
        ApiRecord Mark(ApiRecord record) => With(record, backup, entry => (cause = CauseOfDeletion(entry)) is null ? entry : entry with { IsDeleted = true });

        // Another machine may just have been told to keep the backup. So a machine that can't read the cluster's settings deletes no complete backup.
        _ = backup is { State: BackupState.PendingDeletion, IsDeleted: false } ? records.ChangeSettings(backup.Content, Mark) : records.Change(Mark);
        return cause is null ? Task.CompletedTask : DeleteAsync(backup, cause, cancel);
    }

    // Delete the file first. An interrupted deletion is repeated as long as the record lists the backup.
    private async Task DeleteAsync(BackupEntry backup, string cause, CancellationToken cancel)
    {
        await files.DeleteBackupAsync(backup, cancel);
        files.DeleteUnusedKeys(records.Current.Backups.Where(other => other.Backup != backup.Backup));
        records.Change(record => record.WithoutBackup(backup.Backup));
        log.BackupDeleted(backup.Backup, cause);
    }

    // Copies have no cluster, so no retention policy applies to them. A backup expires only when a newer one replaces it.
    private bool IsExpired(ApiRecord record, BackupEntry backup) =>
        backup is { State: BackupState.Ready, NeverExpires: false, Origin: null }
        && record.Find(backup.Content) is { } cluster
        && TimeSpan.FromDays(cluster.RetentionDays) is var retention
        && passed.IsOver((backup.Restored ?? backup.Created) + retention, retention)
        && record.BackupsOf(cluster).SkipWhile(other => other.Backup != backup.Backup).Skip(1).Any(newer => Replaces(newer, backup));

    // Records of earlier releases do not say whether a backup has the KMS.
    private bool Replaces(BackupEntry newer, BackupEntry backup) =>
        newer is { State: BackupState.Ready, IsMissing: false }
        && (!files.IsWaiting(newer) || files.IsWaiting(backup))
        && (newer.HasKms == true || !(backup.HasKms ?? (newer.KmsFault is not null || files.HasKms(backup.Content))));

    // People discard the earlier secret, and the new one does not open earlier backups.
    private bool HasNewRoot(ClusterEntry cluster) =>
        files.RootVersions(HsmsOf(cluster)).Except(records.Current.BackupsOf(cluster).LastOrDefault(backup => !backup.IsFound)?.RootVersions ?? []).Any();

    // A failure is retried only once. Otherwise a damaged KMS would fill the store with incomplete backups.
    private bool NeedsKms(ClusterEntry cluster, BackupEntry last) =>
        last.HasKms == false
        && (
            last.KmsFault is null
                ? files.HasKms(cluster.Cluster)
                : IsPast(last.Created, RetryKmsAfter) && records.Current.BackupsOf(cluster).SkipLast(1).LastOrDefault()?.KmsFault is null
        );

    // Only automatic backups find out whether the servers of a missing KMS were withdrawn.
    private bool MayHaveLostKms(ClusterEntry cluster, BackupEntry last) =>
        last is { IsFound: true, HasKms: false }
        && !files.HasKms(cluster.Cluster)
        && records.Current.BackupsOf(cluster).LastOrDefault(backup => !backup.IsFound) is { KmsFault: not null };

    private bool IsPast(DateTimeOffset then, TimeSpan wait) => (Now - then).Duration() >= wait;

    // The cluster's HSMs without those that are being deleted.
    private string[] HsmsOf(ClusterEntry cluster) =>
        [
            .. fleet
                .Read()
                .Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)
                .Select(hsm => hsm.Hsm)
                .Except(cluster.Tasks.Where(task => task.IsDeletion).Select(task => task.Hsm))
                .Order(),
        ];

    private void Change(BackupEntry backup, Func<BackupEntry, BackupEntry> change) => records.Change(record => With(record, backup, change));

    private static ApiRecord With(ApiRecord record, BackupEntry backup, Func<BackupEntry, BackupEntry> change) =>
        record.Backups.FirstOrDefault(entry => entry.Backup == backup.Backup) is { } entry ? record.With(change(entry)) : record;

    private void Write(string backup, bool isWriting)
    {
        lock (_lock)
        {
            _ = isWriting ? _writing.Add(backup) : _writing.Remove(backup);
        }
    }

    private bool IsWriting(string backup)
    {
        lock (_lock)
        {
            return _writing.Contains(backup);
        }
    }
}
