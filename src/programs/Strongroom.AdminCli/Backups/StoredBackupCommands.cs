using System.Globalization;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup list</c> and <c>prune</c> use only the repository, so they also work on an empty machine.</summary>
internal static class StoredBackupCommands
{
    private static readonly Option<int> KeepDays = NewOption.WithDefault(
        "--keep-days",
        "delete no regular backup that is younger, whatever the deployment has announced. Set it to the cluster's retention. Below 7, it also shortens the time in which a deletion can be cancelled",
        "DAYS",
        ClusterEntry.DefaultRetentionDays
    );
    private static readonly Option<int> KeepLogDays = NewOption.WithDefault(
        "--keep-log-days",
        "delete no part of a trail or audit log that is younger, whatever the deployment has announced. Set it to trail_days",
        "DAYS",
        TrailKeeping.DefaultDays
    );

    private static readonly Option<string?> IncludingLast = new("--including-last-of")
    {
        Description = "also delete the last backups of this cluster, if their deletion is announced",
        HelpName = "CLUSTER",
    };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "only show what would be deleted" };

    public static IEnumerable<Command> Create() =>
        [
            DeploymentCommand.Create(
                "list",
                "List the backups in a backup repository, the newest of each cluster first. Without --repository, it lists the deployment's repositories. It needs no key, and reads only the backups' cards. Exits with 1 if no backup is whole.",
                "strongroom backup list --repository s3://vault/site --s3-credentials credentials",
                ListAsync,
                [BackupRepositoryOptions.Repository, .. BackupRepositoryOptions.S3, CommandLineOptions.Json]
            ),
            CommandLineOptions.Command(
                "prune",
                "Delete the backups and old logs whose deletion the deployment has announced, but may not carry out. Run it on another machine, with credentials that can delete. Exits with 1 if they may not delete a backup or log that is due.",
                "strongroom backup prune --repository s3://vault/site --s3-credentials expiry.credentials",
                PruneAsync,
                [BackupRepositoryOptions.Repository, .. BackupRepositoryOptions.S3, KeepDays, KeepLogDays, IncludingLast, DryRun]
            ),
        ];

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var regions = new RegionFiles(parsed.Layout());
        RegionRecord[] repositories = BackupRepositoryOptions.Find(parsed) is { } namedRepository
            ? [namedRepository]
            : [.. regions.RegionsWithRepository.Select(region => regions.Read(region)!).Distinct()];
        if (repositories is [])
        {
            throw new RefusalException($"{parsed.Layout().Root} has no backup repository.", "Name one with --repository.");
        }

        var listed = new List<ListedBackup>();
        foreach (var repository in repositories)
        {
            var backups = await ListedBackup.ListAsync(repository, cancel);
            await MoveNotice.WarnAsync(repository, backups, Screen.Progress, cancel);
            listed.AddRange(backups);
        }

        Results.Print(parsed, ["backup", "cluster", "made", "epoch", "sequence", "KMS sequence", "opens with", "deletion", "fault"], listed, RowOf);
        ListedBackup.RequireComplete(listed, repositories[0].Store);
        if (!listed.Exists(backup => backup.Fault is null))
        {
            throw new RefusalException("No backup is whole.");
        }
    }

    internal static Cell[] RowOf(ListedBackup backup) =>
        [
            backup.Id,
            backup.Entry?.Content ?? "",
            backup.Entry?.Created.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "",
            $"{backup.Entry?.Position?.Epoch}",
            $"{backup.Entry?.Position?.Sequence}",
            backup.Entry?.HasKms == false ? "no KMS" : $"{backup.Entry?.Position?.KmsSequence}",
            backup.OpensWith,
            backup.IsDeletionScheduled ? "scheduled" : "",
            backup.Fault ?? "",
        ];

    private static async Task PruneAsync(ParseResult parsed, CancellationToken cancel)
    {
        var repository = BackupRepositoryOptions.Find(parsed)
            ?? throw new RefusalException("Option '--repository' is required.", $"See: {OwnCommand.Of("backup prune --help")}");
        var logs = new AnnouncedLogExpiry(repository, parsed.GetValue(KeepLogDays), Screen.Progress, TimeProvider.System);
        var backups = new RepositoryExpiry(repository, parsed.GetValue(KeepDays), Screen.Progress, TimeProvider.System)
        {
            IncludingLastOf = parsed.GetValue(IncludingLast),
        };
        var undeletedBackups = await backups.RunAsync(parsed.GetValue(DryRun), cancel);
        var undeletedLogs = await logs.RunAsync(parsed.GetValue(DryRun), cancel);
        if (undeletedBackups + undeletedLogs > 0)
        {
            throw new RefusalException(
                undeletedBackups > 0
                    ? $"The repository keeps {undeletedBackups} of the backups that are due."
                    : $"The repository keeps expired files of {undeletedLogs} of the logs.",
                "Use credentials that allow s3:DeleteObject and s3:DeleteObjectVersion."
            );
        }
    }
}
