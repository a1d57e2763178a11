using System.Globalization;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Backups.Checks;

/// <summary>
/// The only place that decides whether a cluster's backups are in order. A backup counts when it is whole in the repository, if the deployment has one, and
/// contains the cluster's KMS, if there is one. This class reads only files in DIR, so a repository that hangs does not delay it.
/// </summary>
public sealed class BackupCheck
{
    // Backups are due every 24 hours. The other 6 hours allow for a backup that had to wait for its HSM.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(30);

    // The time that the servers get to make and store a backup, before a delay is a fault.
    private static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    private readonly Layout _layout;
    private readonly DeployedCluster _cluster;
    private readonly DateTimeOffset _now;
    private readonly ulong _servingEpoch; // The highest epoch of the serving HSMs. ulong.MaxValue if none is known to serve.
    private readonly ApiRecord _record;
    private readonly RegionFiles _regions;
    private readonly string _region;
    private readonly string? _targetRegion;
    private readonly string? _repository;
    private readonly bool _hasKms;

    // The cluster's own backups that can be restored, oldest first.
    private readonly BackupEntry[] _restorable;

    private BackupCheck(Layout layout, DeployedCluster cluster, DateTimeOffset now, ulong epoch)
    {
        _servingEpoch = epoch;
        _layout = layout;
        _cluster = cluster;
        _now = now;
        _record = ApiFile.ReadFrom(layout);
        _regions = new RegionFiles(layout);
        _region = _regions.RegionOf(cluster);
        _targetRegion = _regions.FindTargetRegion(_region);
        _repository = _regions.ReadTarget(_region)?.Store;
        _restorable = [];
        if (_record.Find(cluster.Cluster) is { Deleted: null } entry)
        {
            var ready = _record.BackupsOf(entry).Where(backup => backup is { State: BackupState.Ready, IsDeleted: false });
            _restorable = [.. ready.Where(backup => BackupHistory.IsSinceCreation(entry, backup))];
        }

        // On a machine without a KMS server, the last automatic backup shows whether the cluster has a KMS.
        var lastAutomatic = _restorable.LastOrDefault(backup => !backup.IsFound);
        var hasKmsServer = new KmsFiles(layout).Read()?.Cluster == cluster.Cluster;
        _hasKms = hasKmsServer || lastAutomatic is { HasKms: true } or { KmsFault: not null };
    }

    /// <param name="hsms">This machine's HSMs. If none serves, the backups' epochs are not checked.</param>
    public static BackupStatus[] Run(Layout layout, DateTimeOffset now, HsmStatus[]? hsms = null) =>
        [
            .. from cluster in DeploymentFile.Read(layout).Clusters
            let epoch = hsms?.Where(hsm => hsm.Cluster == cluster.Cluster && hsm.IsServing).Max(hsm => (ulong?)hsm.Epoch)
            select Run(layout, cluster, now, epoch ?? ulong.MaxValue),
        ];

    private static BackupStatus Run(Layout layout, DeployedCluster cluster, DateTimeOffset now, ulong epoch)
    {
        try
        {
            return new BackupCheck(layout, cluster, now, epoch).Run();
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            var problem = new BackupProblem(BackupProblemKind.Unreadable, $"the backups of {cluster.Cluster} can't be checked: {broken.Message}", IsFault: true)
            {
                Origin = broken.Message,
            };
            return new BackupStatus(cluster.Cluster, Region: "", Store: null, Last: null, [problem]);
        }
    }

    private BackupStatus Run()
    {
        var manual = ReadManualBackups();
        var lastAutomatic = _restorable.LastOrDefault(IsUsable)?.Created;
        var completeManual = manual.Where(file => IsComplete(file.Backup.HasKms));

        // With a repository, only the backups in it count.
        var lastManual = _repository is null ? completeManual.Max(file => file.Backup.Made) : null;
        var lastMade = new[] { lastAutomatic, lastManual }.Max();
        BackupProblem[] problems = [.. FindRepositoryProblems(), .. FindEarlyDeletions(), .. FindOutranked(), .. FindUnusableKeys()];
        var newestManual = manual.Select(file => file.Backup).MaxBy(backup => backup.Made);
        if (FindKmsProblem(lastMade, newestManual) is { } kmsProblem)
        {
            problems = [.. problems, kmsProblem];
        }

        var isOverdue = _now - (lastMade ?? _cluster.Created) > MaxAge;
        if (isOverdue && !problems.Any(problem => problem.IsFault))
        {
            var text = lastMade is null
                ? "has no complete backup here"
                : string.Create(CultureInfo.InvariantCulture, $"was last backed up on {lastMade.Value.UtcDateTime:yyyy-MM-dd}");
            var isFault = IsGracePeriodOver(DateTimeOffset.MinValue);
            problems = [.. problems, new(BackupProblemKind.Overdue, $"{_cluster.Cluster} {text}", isFault)];
        }

        var position = PositionOfBackupMadeAt(lastMade, manual);
        var foreignBackups = _record.Backups.Where(backup =>
            backup is { IsForeign: true, State: BackupState.Ready, IsDeleted: false, Origin: null } && backup.Content == _cluster.Cluster && IsUsable(backup)
        );

        // A restore can use another machine's backup. If that is newer, it decides which keys are at risk.
        var newestForeign = _repository is null ? null : BackupOrder.Newest(foreignBackups.Where(backup => backup.Position?.Epoch <= _servingEpoch));
        if (newestForeign is not null && (lastMade is null || newestForeign.Created > lastMade))
        {
            position = newestForeign.Position;
        }

        var foreignTimes = foreignBackups.Select(backup => (DateTimeOffset?)backup.Created);
        return new BackupStatus(_cluster.Cluster, _region, _repository, lastMade, problems)
        {
            Position = position,
            LastOfAnyMachine = _repository is null ? null : foreignTimes.Append(lastMade).Max(),
        };
    }

    private BackupPosition? PositionOfBackupMadeAt(DateTimeOffset? made, (string File, BackupFile Backup)[] manual)
    {
        if (_restorable.LastOrDefault(IsUsable) is { } automatic && automatic.Created == made)
        {
            return automatic.Position;
        }

        var path = manual.FirstOrDefault(file => file.Backup.Made == made).File;
        return path is null ? null : BackupPosition.Find(_layout, path);
    }

    private IEnumerable<BackupProblem> FindRepositoryProblems()
    {
        var ownBackups = _record.Backups.Where(backup => backup.Content == _cluster.Cluster && !backup.IsForeign);
        var usedRepositories = ownBackups.Select(_regions.FindRepositoryRegion).Append(_targetRegion);
        var faults = (_record.StoreFaults ?? []).IntersectBy(usedRepositories, fault => fault.Region).ToArray();
        foreach (var fault in faults)
        {
            var text = $"backups of {_cluster.Cluster} do not reach the repository {_regions.Read(fault.Region)?.Store}: {fault.Cause}";
            yield return new(BackupProblemKind.NotStored, text, IsFault: true);
        }

        if (_repository is null || faults.Any(fault => fault.Region == _targetRegion))
        {
            yield break;
        }

        if (_restorable.FirstOrDefault(backup => _regions.AwaitsUpload(backup) && IsGracePeriodOver(backup.Restored ?? backup.Created)) is { } overdue)
        {
            var text = $"{overdue.Backup} of {_cluster.Cluster} has not reached the repository {_repository} for over an hour";
            yield return new(BackupProblemKind.NotStored, text, IsFault: true);
        }

        var missingCount = _restorable.Count(backup => backup.IsMissing);
        if (missingCount > 0 && new FormerRepositoryFiles(_layout, _targetRegion!).Pending is [var former, ..])
        {
            var formerPlace = RegionFiles.ReadFile(former)?.Store;
            var text = $"backups of {_cluster.Cluster} are not copied from the former repository {formerPlace} yet. `strongroom logs` says why";
            yield return new(BackupProblemKind.Missing, text, IsFault: true);
        }
        else if (_restorable.LastOrDefault() is { IsMissing: true } newest)
        {
            var text = $"{newest.Backup}, the newest backup of {_cluster.Cluster}, is no longer in the repository {_repository}";
            yield return new(BackupProblemKind.Missing, text, IsFault: true);
        }
        else if (missingCount > 0)
        {
            var text = $"the repository {_repository} no longer has {missingCount} of the older backups of {_cluster.Cluster}";
            yield return new(BackupProblemKind.Missing, text, IsFault: false);
        }

        if (_restorable.LastOrDefault(backup => !_regions.AwaitsUpload(backup)) is { Damage: { } damage, IsMissing: false } damaged)
        {
            var text = $"{damaged.Backup}, the newest backup of {_cluster.Cluster}, is damaged in the repository {_repository}: {damage}";
            yield return new(BackupProblemKind.Damaged, text, IsFault: true);
        }
        else if (_restorable.Where(IsDamaged).ToArray() is [.., var last] damagedOlder)
        {
            var text = $"the repository {_repository} has damaged {damagedOlder.Length} of the older backups of {_cluster.Cluster}, such as {last.Backup}";
            yield return new(BackupProblemKind.Damaged, text, IsFault: false);
        }

        static bool IsDamaged(BackupEntry backup) => backup is { Damage: not null, IsMissing: false };
    }

    // Reports a fault if a restore would prefer another backup to this machine's newest. This needs no clock, because
    // the record lists backups in the order in which this machine learned of them. An automatic backup is listed
    // before it begins.
    private IEnumerable<BackupProblem> FindOutranked()
    {
        var stored = Array.FindAll(_record.Backups, backup =>
            backup is { Position: not null, Origin: null, IsDeleted: false, IsMissing: false, Damage: null }
            && backup.Content == _cluster.Cluster
            && _regions.FindRepositoryRegion(backup) == _targetRegion
        );
        if (_repository is not null && BackupOrder.Newest(stored) is { } highest && highest.Position!.Epoch > _servingEpoch)
        {
            var text =
                $"a restore of {_cluster.Cluster} would choose {highest.Backup} of epoch {highest.Position.Epoch}, but the cluster has only epoch {_servingEpoch}. Either its disks went back, or that backup is from a copy of the cluster";
            yield return new(BackupProblemKind.Outranked, text, IsFault: true);
            yield break;
        }

        var lastOwnIndex = Array.FindLastIndex(stored, backup => backup is { IsForeign: false, IsFound: false });
        if (_repository is null || lastOwnIndex < 1)
        {
            yield break;
        }

        // Split the list at this machine's last automatic backup, and compare the newest backup of each part.
        var earlier = BackupOrder.Newest(stored[..lastOwnIndex])!;
        var newest = BackupOrder.Newest(stored[lastOwnIndex..].Where(backup => !backup.IsForeign))!;
        if (earlier.Position != newest.Position && BackupOrder.IsNewer(earlier, newest))
        {
            var epoch = earlier.Position!.Epoch;
            var text = $"a restore of {_cluster.Cluster} would choose {earlier.Backup} of epoch {epoch}, although it is older than the newest backup";
            yield return new(BackupProblemKind.Outranked, text, IsFault: true);
        }
    }

    private IEnumerable<BackupProblem> FindUnusableKeys()
    {
        if (_restorable.LastOrDefault() is { Position.UnusableKeys: > 0 } newest)
        {
            var text = $"the HSM can't decrypt {newest.Position.UnusableKeys} of the keys in {newest.Backup}, the newest backup of {_cluster.Cluster}";
            yield return new(BackupProblemKind.UnusableKeys, text, IsFault: true);
        }
    }

    // Warns of backups that will be deleted before their retention time is over. A normal expiry needs no warning.
    private IEnumerable<BackupProblem> FindEarlyDeletions()
    {
        var retention = TimeSpan.FromDays(_record.Find(_cluster.Cluster)?.RetentionDays ?? ClusterEntry.DefaultRetentionDays);
        var early = Array.FindAll(_record.Backups, backup =>
            backup is { State: BackupState.PendingDeletion, IsDeleted: false, IsExtra: false, DeletionCause: not DeletionCause.Expired }
            && backup.Content == _cluster.Cluster
            && (backup.NeverExpires || _now - backup.Created < retention)
        );
        if (early.MinBy(backup => backup.Deletion) is { Deletion: { } date } first)
        {
            var day = date.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
            var text =
                $"the deletion of {early.Length} of the backups of {_cluster.Cluster} is scheduled before their retention time is over, first of {first.Backup} on {day}";
            yield return new(BackupProblemKind.Scheduled, text, IsFault: false);
        }
    }

    private BackupProblem? FindKmsProblem(DateTimeOffset? lastComplete, BackupFile? newestManual)
    {
        var kms = new KmsInBackups(_layout);
        if (kms.WaitingCluster == _cluster.Cluster)
        {
            var waiting = $"{_cluster.Cluster} is restored without its KMS, which waits in {kms.WaitingFolder}";
            return new(BackupProblemKind.KmsNotRestored, waiting, IsFault: true);
        }

        if (!_hasKms)
        {
            return null;
        }

        var lacksKms = $"the newest backup of {_cluster.Cluster} is without the KMS whose keys it makes";

        // Only the last attempt to include the KMS counts, because a success makes earlier faults irrelevant.
        var lastAttempt = _restorable.LastOrDefault(backup => backup.HasKms == true || backup.KmsFault is not null);
        if (lastAttempt?.KmsFault is { } cause)
        {
            return new(BackupProblemKind.WithoutKms, $"{lacksKms}. The attempt to include it ended with: {cause}", IsFault: true);
        }

        if (newestManual is not { HasKms: false })
        {
            return null;
        }

        var hasNewerComplete = lastComplete is { } completed && newestManual.Made is { } made && completed > made;
        return hasNewerComplete ? null : new(BackupProblemKind.WithoutKms, lacksKms, IsFault: false);
    }

    private bool IsUsable(BackupEntry backup) => IsComplete(backup.HasKms) && backup is { IsMissing: false, Damage: null } && !_regions.AwaitsUpload(backup);

    // If the cluster has a KMS, a backup must have it too. Null means unknown (earlier releases), and is accepted.
    private bool IsComplete(bool? hasKms) => !_hasKms || (hasKms ?? true);

    // Whether the servers have had enough time to make or store a backup. The grace period restarts when the servers
    // start, get a repository, or get a KMS. These times are file dates. A missing file counts as long ago (year 1601).
    private bool IsGracePeriodOver(DateTimeOffset since)
    {
        if (_now - since <= Grace)
        {
            return false;
        }

        var servers = new ServerFolders(_layout);
        DateTime[] graceStarts = [servers.Started, _regions.ReadRepositoryChangeTime(_targetRegion ?? _region), servers.KmsConfigured];
        return graceStarts.All(start => (_now - start).Duration() > Grace);
    }

    private (string File, BackupFile Backup)[] ReadManualBackups() =>
        [
            .. from file in new ManualBackupFolder(_layout).List()
            let backup = BackupFile.ReadOrNull(file)
            where backup?.Cluster == _cluster.Cluster && !Path.GetFileName(file).Contains(BackupFile.ForkInfix, StringComparison.Ordinal)
            select (file, backup),
        ];
}
