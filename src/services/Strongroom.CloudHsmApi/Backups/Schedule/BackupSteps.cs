using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Backups.Retention;
using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Backups.Schedule;

/// <summary>Makes and copies backups when they are due.</summary>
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
    private static readonly TimeSpan MakeEvery = TimeSpan.FromHours(24);

    // People who create a cluster with commands add its users and keys next. The first backup waits for them.
    private static readonly TimeSpan FirstAfter = TimeSpan.FromMinutes(5);

    // The KMS may have been unreadable only for a moment, for example while it started.
    private static readonly TimeSpan RetryKmsAfter = TimeSpan.FromMinutes(1);

    // With this pause and a check every minute, a change is in the repository within 15 minutes.
    private static readonly TimeSpan ExtraAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMinutes(1);

    // A repository that damages every backup must not be filled with new ones.
    private static readonly TimeSpan ReplaceDamagedAfter = TimeSpan.FromHours(1);

    private readonly BackupExpiry _expiry = new(records, files, regions, time, passed, log);

    // When each cluster was last checked for changes.
    private readonly ConcurrentDictionary<string, long> _lastChangeChecks = new(StringComparer.Ordinal);

    // The backups that this process is writing. If the record lists another backup as being written, that backup was interrupted.
    private readonly ConcurrentDictionary<string, bool> _writing = new(StringComparer.Ordinal);

    public DateTimeOffset Now => time.GetUtcNow();

    // Whether an active cluster needs a regular backup. A new automatic backup becomes the last one, whatever its date.
    // So a clock that was set forward and back causes only one more backup.
    public bool IsDue(ClusterEntry cluster)
    {
        if (cluster is not { IsDeployed: true, Stage: ClusterStage.Active })
        {
            return false;
        }

        if (records.Current.LastBackupOf(cluster) is not { } last)
        {
            // An adopted cluster, which a command has created, gets time to be set up before its first backup.
            // A restored one with a repository does not wait: a backup there tells the original site about the restore.
            bool HasRepository() => files.TargetOf(cluster.Region) != "";
            var needsNoDelay = !cluster.IsAdopted || HasElapsedSince(cluster.Created, FirstAfter);
            return needsNoDelay || (HasRepository() && files.IsRestored(cluster.Cluster));
        }

        var regular = records.Current.BackupsOf(cluster).LastOrDefault(backup => !backup.IsExtra) ?? last;
        bool HasOtherHsms() => last.Hsms is { } known && !known.Order().SequenceEqual(HsmsOf(cluster));
        return HasElapsedSince(regular.Created, MakeEvery)
            || (last.Damage is not null && HasElapsedSince(last.Created, ReplaceDamagedAfter))
            || HasOtherHsms()
            || HasNewRoot(cluster)
            || HasNewRepository(cluster)
            || NeedsBackupWithKms(cluster, last)
            || MayHaveLostKms(cluster, last);
    }

    /// <summary>Returns the step that makes an extra backup if the cluster has changed.</summary>
    /// <returns>Null if it is too early, or if the last backup has not been uploaded to a repository.</returns>
    public Func<CancellationToken, Task>? FindExtraBackupStep(ClusterEntry cluster)
    {
        bool WasJustChecked() => _lastChangeChecks.TryGetValue(cluster.Cluster, out var lastCheck) && time.GetElapsedTime(lastCheck) < CheckEvery;
        if (cluster is not { IsDeployed: true, Stage: ClusterStage.Active } || WasJustChecked())
        {
            return null;
        }

        var last = records.Current.LastBackupOf(cluster);
        if (last is null || !HasElapsedSince(last.Created, ExtraAfter) || files.RepositoryOf(last) is null || files.IsWaiting(last))
        {
            return null;
        }

        return async cancel =>
        {
            _lastChangeChecks[cluster.Cluster] = time.GetTimestamp();
            var intact = records
                .Current.BackupsOf(cluster)
                .LastOrDefault(backup => backup is { State: BackupState.Ready, IsDeleted: false, IsMissing: false, Damage: null });
            if (intact is null || await files.LacksChangesAsync(intact, cancel))
            {
                await MakeAsync(cluster, cancel, isExtra: true);
            }
        };
    }

    /// <exception cref="RefusalException">No HSM has anything to back up.</exception>
    /// <returns>The backup's id.</returns>
    public async Task<string> MakeAsync(ClusterEntry cluster, CancellationToken cancel, bool isExtra = false)
    {
        var hsms = (await fleet.DescribeAsync(cluster.Cluster, cancel)).Hsms;
        if (hsms.Length > 0 && hsms.All(hsm => hsm.State == HsmState.Unaccepted))
        {
            throw new RefusalException("there is no new backup until an admin has accepted the restored users and keys (strongroom store accept)");
        }

        var id = "backup-" + ResourceName.Generate();
        var backup = new BackupEntry(id, cluster.Account, cluster.Region, cluster.Cluster, cluster.HsmType, cluster.Mode, BackupState.Creating, Now)
        {
            IsExtra = isExtra,
            ClusterMade = cluster.Created,
            Hsms = HsmsOf(cluster),
            RootVersions = files.ReadRootVersions(HsmsOf(cluster)),
            NamedStore = files.TargetOf(cluster.Region),
            NamedKey = files.KeyIdOf(cluster.Region),
        };
        _writing[id] = true;
        try
        {
            records.Change(record => record.With(backup));
            var written = await files.BackupAsync(cluster, backup, cancel);
            RecordAsReady(backup, written);
            log.BackupMade(backup.Backup, cluster.Cluster);
            if (written.KmsFault is { } cause)
            {
                log.BackupLacksKms(backup.Backup, cluster.Cluster, cause);
            }

            return backup.Backup;
        }
        finally
        {
            _writing.TryRemove(id, out _);
        }
    }

    /// <summary>Finds backups that commands have written to the regions' folders, and adds them to the API's records.</summary>
    public void ImportFoundBackups()
    {
        var knownIds = records.Current.Backups.Select(backup => backup.Backup).ToHashSet();
        if (files.FindBackups(knownIds) is not { Count: > 0 } foundFiles)
        {
            return;
        }

        records.Change(record =>
            foundFiles
                .Where(backup => !record.Backups.Select(known => known.Backup).Contains(backup.Backup))
                .OrderBy(backup => backup.Written)
                .Aggregate(record, (updated, backup) => updated.With(ToEntry(updated, backup)))
        );
        var foundIds = foundFiles.Select(file => file.Backup).ToHashSet();
        foreach (var backup in records.Current.Backups.Where(backup => foundIds.Contains(backup.Backup)))
        {
            regions.ScheduleRepositorySync(backup);
        }
    }

    private BackupEntry ToEntry(ApiRecord record, FoundBackup found)
    {
        var cluster = record.Find(found.File.Cluster);
        var key = cluster is null ? null : files.KeyIdOf(cluster.Region);
        var owner = cluster?.Account ?? account;
        var type = cluster?.HsmType ?? HsmTypes.Newest;
        var file = found.File;

        // A file that is older than the cluster belongs to an earlier cluster with the same id.
        var isOfThisCluster = cluster?.Created.ToUnixTimeSeconds() <= found.Written.ToUnixTimeSeconds();
        return new(found.Backup, owner, found.Region, file.Cluster, type, file.Mode, BackupState.Ready, found.Written)
        {
            Hsm = file.Hsm,
            Bytes = found.Bytes,
            IsFound = true,
            NamedStore = key is null ? null : files.TargetOf(cluster!.Region),
            NamedKey = key,
            Restored = Now,
            Position = found.Position,
            HasKms = file.HasKms,
            ClusterMade = isOfThisCluster ? cluster!.Created : null,
            Hsms = cluster is null ? null : HsmsOf(cluster),
        };
    }

    public Func<CancellationToken, Task>? FindNextStep(BackupEntry backup) =>
        backup is { State: BackupState.Creating, IsDeleted: false, Origin: { } origin }
            ? cancel => CopyAsync(backup, origin, cancel)
            : _expiry.FindNextStep(backup, isWriting: _writing.ContainsKey);

    private async Task CopyAsync(BackupEntry copy, BackupOrigin origin, CancellationToken cancel)
    {
        if (records.Current.Backups.FirstOrDefault(backup => backup.Backup == origin.Backup) is not { } source)
        {
            await _expiry.DeleteAsync(copy, $"{origin.Backup}, which it was to copy, is gone", cancel);
            return;
        }

        RecordAsReady(copy, await files.CopyBackupAsync(source, copy, cancel));
    }

    private void RecordAsReady(BackupEntry backup, WrittenBackup written)
    {
        records.ChangeBackup(backup.Backup, entry =>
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
        regions.ScheduleRepositorySync(backup);
    }

    // Whether a root of trust changed since the last automatic backup. Admins then discard the old secret, which
    // is needed to open that backup.
    private bool HasNewRoot(ClusterEntry cluster)
    {
        var currentRoots = files.ReadRootVersions(HsmsOf(cluster));
        var lastAutomatic = records.Current.BackupsOf(cluster).LastOrDefault(backup => !backup.IsFound);
        return currentRoots.Except(lastAutomatic?.RootVersions ?? []).Any();
    }

    // Whether the repository or its key has changed since the last backup. A restored cluster would use the old one.
    // Prefer automatic backups to imported (found) files. Such a file can be older than its recorded settings.
    private bool HasNewRepository(ClusterEntry cluster)
    {
        var withRepository = records.Current.BackupsOf(cluster).Where(backup => backup.NamedStore is not null).ToArray();
        var last = withRepository.LastOrDefault(backup => !backup.IsFound) ?? withRepository.FirstOrDefault();
        if (last is null)
        {
            return false;
        }

        return last.NamedStore != files.TargetOf(cluster.Region)
            || (last.NamedKey is { } key && files.KeyIdOf(cluster.Region) is { } currentKey && key != currentKey);
    }

    // Whether to repeat a backup that lacks the KMS. After a fault, retry only if the backup before it had no fault.
    // Otherwise a damaged KMS would fill the repository.
    private bool NeedsBackupWithKms(ClusterEntry cluster, BackupEntry last) =>
        last switch
        {
            { HasKms: true or null } => false, // Null: an earlier release did not record it.
            { KmsFault: null } => files.HasKms(cluster.Cluster),
            _ => HasElapsedSince(last.Created, RetryKmsAfter) && records.Current.BackupsOf(cluster).SkipLast(1).LastOrDefault()?.KmsFault is null,
        };

    // True if the last backup is an imported file without the KMS, and the last automatic one failed to copy the KMS.
    // The KMS's servers may have been withdrawn since then. Only a new automatic backup can show that.
    private bool MayHaveLostKms(ClusterEntry cluster, BackupEntry last) =>
        last is { IsFound: true, HasKms: false }
        && !files.HasKms(cluster.Cluster)
        && records.Current.BackupsOf(cluster).LastOrDefault(backup => !backup.IsFound) is { KmsFault: not null };

    // Also true if `then` is at least `wait` in the future. That happens after the clock was set back.
    private bool HasElapsedSince(DateTimeOffset then, TimeSpan wait) => (Now - then).Duration() >= wait;

    private string[] HsmsOf(ClusterEntry cluster)
    {
        var all = fleet.Read().Hsms.Where(hsm => hsm.Cluster == cluster.Cluster).Select(hsm => hsm.Hsm);
        var leaving = cluster.Tasks.Where(task => task.IsDeletion).Select(task => task.Hsm);
        return [.. all.Except(leaving).Order()];
    }
}
