using System.Globalization;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>
/// Expires the backups that a lost deployment has left in a region's repository. Nothing can prove that a deployment is
/// lost. So a person must request the expiry, and a notice in the repository announces each deletion for at least 7
/// days. A deployment that still runs removes the notices of its backups.
/// </summary>
/// <param name="named">A region that uses the repository.</param>
public sealed class LostBackups(Layout layout, string named)
{
    private const int MaxKeptDays = 3650;

    private readonly RegionFiles _regions = new(layout);
    private readonly string _region = new RegionFiles(layout).FindTargetRegion(named) ?? named;

    /// <summary>Requests the expiry of a cluster's backups that other deployments have made. This replaces an earlier request.</summary>
    /// <param name="keptDays">The age at which a backup is deleted.</param>
    /// <param name="includesLast">Whether the last backups that can restore the cluster are deleted too.</param>
    /// <param name="confirm">Called after the consequences were reported, and before anything is changed.</param>
    public async Task RequestAsync(
        string cluster,
        int keptDays,
        bool includesLast,
        Func<bool> confirm,
        IProgress<ProgressReport> progress,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        RequireValidKeptDays(keptDays);

        var settings = RequireRepository();
        var record = ApiFile.ReadFrom(layout);
        var now = time.GetUtcNow();
        var machines = RequireMachinesOf(record, cluster);
        foreach (var running in machines.Where(machine => !machine.IsSilent(now)))
        {
            progress.Line($"Another deployment made a backup of {cluster} on {FormatDay(running.Newest.Created)}, so it may still run. Its backups stay.");
        }

        var requests = new List<ExpiryRequest>();
        foreach (var machine in machines.Where(machine => machine.IsSilent(now)))
        {
            foreach (var backup in machine.Backups)
            {
                var due = new[] { now + DeletionNotices.Period, backup.Created.AddDays(keptDays) }.Max();
                var request = new ExpiryRequest(backup.Backup, now, due, includesLast);
                progress.Line($"{backup.Backup} of {FormatDay(backup.Created)} {DescribeFate(machine, backup, request, record)}.");
                requests.Add(request);
            }
        }

        if (requests.Count == 0)
        {
            throw new RefusalException(
                "Nothing expires.",
                $"If that deployment is lost, repeat the command {ForeignBackups.SilentAfter.Days} days after its last backup."
            );
        }

        if (!confirm())
        {
            throw new RefusalException("Nothing was changed.");
        }

        var overridesRetention = includesLast || keptDays < record.Find(cluster)?.RetentionDays;
        if (record.NeedsApprovals(cluster) && overridesRetention)
        {
            new ClusterRecords(layout, cluster).PermitDeletion(
                $"the backups of lost machines in {_region} when they are {keptDays} days old{(includesLast ? ", including the last ones" : "")}"
            );
        }

        await AnnounceAsync(settings, requests, cancel);
        progress.Done("this deployment will delete the backups as listed, unless the deployment that made them uses the repository before then");
    }

    /// <summary>Cancels the expiry of a cluster's backups, also if another deployment has requested it.</summary>
    public async Task CancelAsync(string cluster, CancellationToken cancel)
    {
        var settings = RequireRepository();
        string[] backups = [.. RequireMachinesOf(ApiFile.ReadFrom(layout), cluster).SelectMany(machine => machine.Backups).Select(backup => backup.Backup)];

        // Delete the local requests first. If the repository is down, they could otherwise be due when it returns.
        Array.ForEach(backups, DeleteRequest);
        using var repository = BackupRepositories.Open(settings);
        var files = await repository.ListByNameAsync(cancel);

        // A backup has a .deleting notice too if the repository has refused to delete it.
        var notices = backups.SelectMany(backup => new[] { backup + ExpiryRequest.Ending, backup + Notices.Deleting });
        foreach (var notice in notices.Where(files.HasNotice))
        {
            await repository.WithdrawAsync(notice, cancel);
        }
    }

    /// <summary>Deletes due backups, and returns their ids. Drops requests whose deployment still runs.</summary>
    /// <param name="record">The API's record, just after it has taken up the repository's backups.</param>
    public async Task<IReadOnlyList<string>> DeleteDueAsync(ApiRecord record, PassedTime passed, CancellationToken cancel)
    {
        // The requests are read before the repository, because a command writes the notice first.
        var requests = ExpiryRequest.ReadAll(layout, _region);
        if (requests.Count == 0 || _regions.Read(_region) is not { } settings)
        {
            return [];
        }

        using var repository = BackupRepositories.Open(settings);
        var files = await repository.ListByNameAsync(cancel);
        var foreign = ForeignBackups.GroupByMachine(record, _region).SelectMany(machine => machine.Backups.Select(backup => (machine, backup)));
        var foreignById = foreign.ToDictionary(pair => pair.backup.Backup);
        var deleted = new List<string>();
        foreach (var (id, request) in requests)
        {
            var (machine, backup) = foreignById.GetValueOrDefault(id);
            var isKnown = foreignById.ContainsKey(id);

            // The other deployment still runs if it has removed the notice or made a new backup.
            if (!files.HasNotice(id + ExpiryRequest.Ending) || (isKnown && !machine.IsSilent(request.Asked)))
            {
                await DropRequestAsync(repository, id, cancel);
                continue;
            }

            // The manifest is deleted first, so a backup without one is from an interrupted deletion.
            var isUnneeded = isKnown ? FindReasonToKeep(machine, backup, request, record) is null : !files.ContainsKey(id + BackupManifest.Ending);

            // If the newest backup that a restore needs is gone, an older one may be the only one that works.
            var isLastMissing = isKnown && machine.Backups.Any(last => machine.IsIrreplaceable(last, record, _regions) && !RegionUpload.IsListed(files, last));
            var isDue = isUnneeded && (request.IncludesLast || !isLastMissing) && passed.IsOver(request.Due, request.Due - request.Asked);
            if (isDue && await TryDeleteAsync(repository, id, cancel))
            {
                deleted.Add(id);
            }
        }

        return deleted;
    }

    // Returns false if the repository refuses. A notice then lets `strongroom backup prune` delete the backup, and the
    // request stays, so that `strongroom doctor` reports it.
    private async Task<bool> TryDeleteAsync(IBackupRepository repository, string id, CancellationToken cancel)
    {
        try
        {
            await RegionUpload.DeleteAsync(repository, id, cancel);
        }
        catch (DeletionRefusedException)
        {
            return false;
        }

        await DropRequestAsync(repository, id, cancel);
        return true;
    }

    /// <summary>Removes expiry notices for this deployment's backups, so that no other one deletes them.</summary>
    internal static async Task WithdrawOwnNoticesAsync(
        IBackupRepository repository,
        IReadOnlyDictionary<string, StoredFile> files,
        IEnumerable<BackupEntry> backups,
        CancellationToken cancel
    )
    {
        var notices = backups.Where(backup => !backup.IsForeign).Select(backup => backup.Backup + ExpiryRequest.Ending);
        foreach (var notice in notices.Where(files.HasNotice))
        {
            await repository.WithdrawAsync(notice, cancel);
        }
    }

    internal static void RequireValidKeptDays(int keptDays)
    {
        if (keptDays is < 0 or > MaxKeptDays)
        {
            throw new RefusalException($"Backups can be kept for 0 to {MaxKeptDays} days, not for {keptDays}.");
        }
    }

    /// <summary>Why a backup stays despite a request; null if it does not.</summary>
    internal string? FindReasonToKeep(ForeignBackups machine, BackupEntry backup, ExpiryRequest request, ApiRecord record)
    {
        if (backup.NeverExpires)
        {
            return "it is marked as NeverExpires";
        }

        if (record.Clusters.Any(cluster => cluster.Deleted is null && record.BackupToRestore(cluster) == backup))
        {
            return "a cluster of this deployment needs it";
        }

        if (!request.IncludesLast && machine.IsIrreplaceable(backup, record, _regions))
        {
            return "this deployment has stored no newer backup with the same parts";
        }

        return null;
    }

    private string DescribeFate(ForeignBackups machine, BackupEntry backup, ExpiryRequest request, ApiRecord record)
    {
        if (FindReasonToKeep(machine, backup, request, record) is { } reason)
        {
            return $"stays as long as {reason}";
        }

        var deletion = $"will be deleted on {FormatDay(request.Due)}";
        return machine.IsIrreplaceable(backup, record, _regions) ? $"{deletion}. No backup replaces it, so its keys are then lost" : deletion;
    }

    private static string FormatDay(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private RegionRecord RequireRepository() =>
        _regions.RegionsWithRepository.Contains(_region)
            ? _regions.Read(_region)!
            : throw new RefusalException($"{_region} has no backup repository.", OwnCommand.In(layout, "backup repository list"));

    private ForeignBackups[] RequireMachinesOf(ApiRecord record, string cluster)
    {
        var machines = ForeignBackups.GroupByMachine(record, _region).Where(machine => machine.Newest.Content == cluster).ToArray();
        if (machines is [])
        {
            throw new RefusalException(
                $"This deployment knows no backup of {cluster} that another deployment has put into the repository of {_region}. Its servers read the repository every minute.",
                OwnCommand.In(layout, "doctor")
            );
        }

        return machines;
    }

    private async Task AnnounceAsync(RegionRecord settings, List<ExpiryRequest> requests, CancellationToken cancel)
    {
        using var repository = BackupRepositories.Open(settings);

        foreach (var request in requests)
        {
            // Delete any earlier request first. It may have been cancelled, and the new notice would revive it.
            DeleteRequest(request.Backup);
            await repository.AnnounceAsync(request.Backup + ExpiryRequest.Ending, cancel);
            request.Write(layout, _region);
        }
    }

    private async Task DropRequestAsync(IBackupRepository repository, string backup, CancellationToken cancel)
    {
        await repository.WithdrawAsync(backup + ExpiryRequest.Ending, cancel);
        DeleteRequest(backup);
    }

    private void DeleteRequest(string backup) => ExpiryRequest.Delete(layout, _region, backup);
}
