using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Retention;

/// <summary>Finds backups that nothing will delete. Keys that were deleted after such a backup can still be restored from it.</summary>
public static class UnexpiringBackups
{
    private const int MaxNamed = 3;

    public static Finding[] Find(Layout layout, DateTimeOffset now)
    {
        try
        {
            var record = ApiFile.ReadFrom(layout);
            var ofRepositories = new RegionFiles(layout).RegionsWithRepository.SelectMany(region =>
                FindForeign(layout, record, region, now).Concat(FindUndeleted(layout, record, region, now))
            );
            return [.. ofRepositories, .. FindOwn(layout, record, now)];
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            return
            [
                CreateFinding($"the expiry of backups can't be checked: {broken.Message}", "Put back a good copy of the file, or correct its permissions."),
            ];
        }
    }

    private static IEnumerable<Finding> FindForeign(Layout layout, ApiRecord record, string region, DateTimeOffset now)
    {
        var requests = ExpiryRequest.ReadAll(layout, region);
        var lostBackups = new LostBackups(layout, region);
        foreach (var machine in ForeignBackups.GroupByMachine(record, region).Where(machine => machine.IsSilent(now)))
        {
            var subject = $"backups of {machine.Newest.Content} by a deployment that has stored none for {(now - machine.Newest.Created).Days} days";
            var expireCommand = OwnCommand.In(layout, "backup repository expire", "--region", region, "--cluster", machine.Newest.Content);
            var expiring = machine.Backups.Where(IsMeantToExpire).ToArray();
            var kept = expiring.Where(backup => lostBackups.FindReasonToKeep(machine, backup, requests[backup.Backup], record) is not null);
            var expiringIds = expiring.Select(backup => backup.Backup);
            if (JoinFirstNames(expiringIds.Except(requests.Keys)) is { } unrequestedNames)
            {
                yield return CreateFinding($"{subject} do not expire: {unrequestedNames}", $"If that deployment is lost: {expireCommand}");
            }
            else if (JoinFirstNames(kept.Select(backup => backup.Backup)) is { } keptNames)
            {
                yield return CreateFinding(
                    $"the last {subject} do not expire: {keptNames}",
                    $"Restore the cluster here. Or give up its keys: {expireCommand} --including-last"
                );
            }
            else if (JoinFirstNames(expiringIds.Where(id => now > requests[id].Due.AddDays(1))) is { } overdueNames)
            {
                yield return CreateFinding(
                    $"{subject} are due, but not deleted yet: {overdueNames}",
                    $"To see the cause, run {OwnCommand.In(layout, "logs")}. {ExplainPruning(new RegionFiles(layout).Read(region)!.Store)}"
                );
            }
            else if (expiring.Length > 0)
            {
                yield return Finding.Passed($"{subject} will expire");
            }
        }
    }

    private static IEnumerable<Finding> FindUndeleted(Layout layout, ApiRecord record, string region, DateTimeOffset now)
    {
        var regions = new RegionFiles(layout);
        var refused = record.Backups.Where(backup => backup is { IsDeleted: true, Refused: not null } && regions.FindRepositoryRegion(backup) == region);

        // `backup prune` deletes an extra backup a day after its notice, and may itself run only daily.
        var late = refused.Where(backup => !backup.IsExtra || now - backup.Deletion > TimeSpan.FromDays(2));
        if (JoinFirstNames(late.Select(backup => backup.Backup)) is { } overdue)
        {
            var repository = regions.Read(region)!.Store;
            yield return CreateFinding(
                $"backups are overdue, because {repository} does not let this machine delete them: {overdue}",
                ExplainPruning(repository)
            );
        }

        foreach (var (file, originals) in new FormerRepositoryFiles(layout, region).WithOriginals.Where(former => former.Left.Cause is not null))
        {
            yield return CreateFinding(
                $"the former repository {originals.Store.Store} still has backups that have expired: {originals.Cause!.TrimEnd('.')}",
                $"Make that repository available, or delete its backups yourself. If it is gone, delete {file}."
            );
        }
    }

    private static string ExplainPruning(string repository) =>
        $"Wait until the object lock ends. If the credentials can't delete, run this on another machine, with credentials that can:\n{OwnCommand.Of("backup prune", "--repository", repository, "--s3-credentials", "FILE")}";

    private static IEnumerable<Finding> FindOwn(Layout layout, ApiRecord record, DateTimeOffset now)
    {
        var listed = record.Backups.Where(backup => !backup.IsForeign && IsMeantToExpire(backup) && IsOld(backup.Content, backup.Restored ?? backup.Created));
        if (JoinFirstNames(listed.Select(backup => $"{backup.Backup} in {backup.Region}")) is { } ids)
        {
            yield return CreateFinding(
                $"backups are past their retention time, but do not expire, because they are copies or no newer backup replaces them: {ids}",
                "If you no longer need their keys, delete them with `aws cloudhsmv2 delete-backup`. Otherwise, mark them with `aws cloudhsmv2 modify-backup-attributes --never-expires`."
            );
        }

        var manual = new ManualBackupFolder(layout).List().Order(StringComparer.Ordinal);
        var oldManual = manual.Where(file => BackupFile.ReadOrNull(file) is { Made: { } made } backup && IsOld(backup.Cluster, made));
        if (JoinFirstNames(oldManual) is { } files)
        {
            yield return CreateFinding(
                $"manual backups are past their retention time, and never expire: {files}",
                "Delete those that you no longer need, and move the others to your archive. Backups that you make with `strongroom backup create --region REGION` expire."
            );
        }

        // The servers get one more day to expire a backup.
        bool IsOld(string cluster, DateTimeOffset since) =>
            (now - since).TotalDays > 1 + (record.Find(cluster)?.RetentionDays ?? ClusterEntry.DefaultRetentionDays);
    }

    private static Finding CreateFinding(string text, string remedy) => new(FindingKind.BackupsNotExpiring, "backups", text, remedy);

    private static bool IsMeantToExpire(BackupEntry backup) => backup is { State: BackupState.Ready, NeverExpires: false, IsMissing: false, IsDeleted: false };

    // Returns a text such as "a, b, c and 2 more", or null if there are no names.
    private static string? JoinFirstNames(IEnumerable<string> names)
    {
        var all = names.ToArray();
        var more = all.Length > MaxNamed ? $" and {all.Length - MaxNamed} more" : "";
        return all is [] ? null : string.Join(", ", all.Take(MaxNamed)) + more;
    }
}
