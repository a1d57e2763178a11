using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Processes.Sandbox;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup repository</c> configures where the backups of each region are stored.</summary>
internal static class RepositoryCommand
{
    private static readonly Option<string> Region = NewOption.Required("--region", "the region's name, as clients of the CloudHSM API use it", "REGION");
    private static readonly Option<string?> OwnRegion = new("--region")
    {
        Description = "the region that gets this repository as its own (default: set or replace the repository that all regions without their own use)",
        HelpName = "REGION",
    };
    private static readonly Argument<string> Location = new("LOCATION") { Description = "a folder, or an S3 location (s3://BUCKET/PREFIX)" };
    private static readonly Option<string> Key = NewOption.Required(
        "--region-key",
        "key file that protects the keys of the backups; created if it is missing and the repository has no backups that need another. All deployments that share the repository need the same file",
        "FILE"
    );
    private static readonly Option<string> Cluster = NewOption.Required("--cluster", "id of the cluster in the backups; strongroom doctor names it", "CLUSTER");
    private static readonly Option<int> KeepDays = NewOption.WithDefault(
        "--keep-days",
        "the age at which each backup is deleted; none is deleted in the next 7 days",
        "DAYS",
        ClusterEntry.DefaultRetentionDays
    );
    private static readonly Option<bool> IncludingLast = new("--including-last") { Description = "also delete the last backups that can restore the cluster" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask for confirmation" };

    public static Command Create() =>
        ExampleHelp.Group(
            "repository",
            "Store a region's backups outside this deployment, where deployments on other machines can also use them.",
            "strongroom backup repository list",
            DeploymentCommand.Create(
                "set",
                "Choose the backup repository. It first writes and reads a probe. Existing backups are copied there. Deployments with the same location and key see each other's backups.",
                "strongroom backup repository set /mnt/backups --region-key region.key",
                SetAsync,
                [Location, OwnRegion, Key, .. BackupRepositoryOptions.S3, .. BackupRepositoryOptions.Uploads, .. CommandApprovals.Options]
            ),
            Jobs.MoveBackupsCommand.Create(),
            DeploymentCommand.Create(
                "expire",
                "Let the backups of a lost deployment expire, after you have confirmed it. Backups of a deployment that still uses the repository stay.",
                "strongroom backup repository expire --region xx-central-1 --cluster cluster-abcdefghijk",
                ExpireAsync,
                [Region, Cluster, KeepDays, IncludingLast, Yes, .. CommandApprovals.Options]
            ),
            DeploymentCommand.Create(
                "keep",
                "Cancel the expiry of a lost deployment's backups.",
                "strongroom backup repository keep --region xx-central-1 --cluster cluster-abcdefghijk",
                CancelExpiryAsync,
                Region,
                Cluster
            ),
            DeploymentCommand.Create(
                "list",
                "List the regions whose backups are stored outside this deployment.",
                "strongroom backup repository list",
                List,
                CommandLineOptions.Json
            )
        );

    private static async Task SetAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var regions = new RegionFiles(layout);
        var region = parsed.GetValue(OwnRegion) ?? regions.FindTargetRegion(regions.HomeRegion) ?? regions.HomeRegion;
        var repository = BackupRepositoryOptions.Parse(parsed, parsed.GetValue(Location)!, region);
        ServiceFolders.Require(layout, repository);
        layout.Create();
        var keyFile = Path.GetFullPath(parsed.GetValue(Key)!);
        var isKeyNew = !File.Exists(keyFile);
        try
        {
            var change = new RepositoryChange(layout);
            using var approvals = new CommandApprovals(parsed);
            approvals.ClusterId = approvals.AreChosen ? change.FindApprovingCluster() : null;
            Task ChangeAsync(bool mayWait) => change.RunAsync(region, repository, keyFile, cancel);
            await approvals.RunProcedureAsync("to approve this repository", ChangeAsync, cancel);
            Screen.Done($"{region} has its backups in {repository.Store}");
        }
        finally
        {
            // Also say this after a refusal: a change that still waits for approvals has already created the key.
            if (isKeyNew && File.Exists(keyFile))
            {
                Screen.Line(
                    $"{keyFile} is new. Keep a copy away from this machine and from the backups, because anyone who has both can read the keys. Other deployments need it to use the backups."
                );
            }
        }

        if (regions.ListUncopied(region).Any())
        {
            Screen.Progress.Warning(
                "Each machine copies its backups and the logs in the background. Keep the former repository and its key until `strongroom backup repository list` "
                    + "shows the new one without a warning on every machine. Backups of lost or removed machines are not copied, so keep both while you need those."
            );
        }
    }

    private static async Task ExpireAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = parsed.GetValue(Cluster)!;
        var isConfirmed = parsed.GetValue(Yes);
        var backups = new LostBackups(parsed.Layout(), parsed.GetValue(Region)!);
        using var approvals = new CommandApprovals(parsed) { ClusterId = cluster };
        await approvals.RunProcedureAsync("to approve the expiry", RequestAsync, cancel);

        Task RequestAsync(bool mayWait)
        {
            var days = parsed.GetValue(KeepDays);
            var withLast = parsed.GetValue(IncludingLast);
            return backups.RequestAsync(cluster, days, withLast, Confirm, Screen.Progress, TimeProvider.System, cancel);
        }

        // RequestAsync runs a second time after the admins' approval. Remember the answer, to ask only once.
        bool Confirm()
        {
            const string NoTerminal = "Nothing was changed: there is no terminal to confirm it on. Add --yes.";
            isConfirmed = isConfirmed || Question.Confirm("Is the deployment that made them permanently lost?", NoTerminal);
            return isConfirmed;
        }
    }

    private static async Task CancelExpiryAsync(ParseResult parsed, CancellationToken cancel)
    {
        await new LostBackups(parsed.Layout(), parsed.GetValue(Region)!).CancelAsync(parsed.GetValue(Cluster)!, cancel);
        Screen.Done($"the remaining backups of {parsed.GetValue(Cluster)} by lost deployments do not expire");
    }

    private static void List(ParseResult parsed)
    {
        var regions = new RegionFiles(parsed.Layout());
        Results.Print(parsed, ["region", "backups"], [.. regions.RegionsWithRepository.Select(region => new Cell[] { region, regions.Read(region)!.Store })]);
        foreach (var region in regions.RegionsWithRepository)
        {
            foreach (var files in regions.ListUncopied(region))
            {
                Screen.Warning(
                    $"Keep the former repository of {region} and its key: this machine has not copied the {files} yet. If this lasts, run `strongroom status`."
                );
            }
        }
    }
}
