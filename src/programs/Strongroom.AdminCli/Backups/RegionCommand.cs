using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Processes.Sandbox;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup region</c> configures where the backups of each region are stored.</summary>
internal static class RegionCommand
{
    private static readonly Option<string> Region = new("--region")
    {
        Description = "the region's name, as clients of the CloudHSM API use it",
        HelpName = "REGION",
        Required = true,
    };
    private static readonly Option<string?> OwnRegion = new("--region")
    {
        Description = "the region that gets this repository as its own (default: set or replace the repository that all regions without their own use)",
        HelpName = "REGION",
    };
    public static readonly Option<string> Store = new("--store")
    {
        Description = "a folder, or an S3 location (s3://BUCKET/PREFIX)",
        HelpName = "FOLDER|s3://BUCKET/PREFIX",
        Required = true,
    };
    private static readonly Option<string> Key = new("--key")
    {
        Description =
            "key file that protects the keys of the backups; created if it is missing and the repository has no backups that need another. All deployments that share the repository need the same file",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string> Cluster = new("--cluster")
    {
        Description = "id of the cluster in the backups; strongroom doctor names it",
        HelpName = "CLUSTER",
        Required = true,
    };
    private static readonly Option<int> KeepDays = new("--keep-days")
    {
        Description = "the age at which each backup is deleted; none is deleted in the next 7 days",
        HelpName = "DAYS",
        DefaultValueFactory = _ => ClusterEntry.DefaultRetentionDays,
    };
    private static readonly Option<bool> IncludingLast = new("--including-last") { Description = "also delete the last backups that can restore the cluster" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask for confirmation" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("region", "Store a region's backups outside this deployment, where deployments on other machines can also use them.")
            {
                CommandLineOptions.Command(
                    "store",
                    "Choose the backup repository. It first writes and reads a probe. Existing backups are copied there. Deployments with the same location and key see each other's backups.",
                    "strongroom backup region store --store /mnt/backups --key region.key",
                    StoreAsync,
                    [
                        CommandLineOptions.Directory,
                        OwnRegion,
                        Store,
                        Key,
                        .. BackupRepositoryOptions.S3,
                        .. BackupRepositoryOptions.Uploads,
                        .. CommandApprovals.Options,
                    ]
                ),
                CommandLineOptions.Command(
                    "expire",
                    "Let the backups of a lost deployment expire, after you have confirmed it. Backups of a deployment that still uses the repository stay.",
                    "strongroom backup region expire --region xx-central-1 --cluster cluster-abcdefghijk",
                    ExpireAsync,
                    [CommandLineOptions.Directory, Region, Cluster, KeepDays, IncludingLast, Yes, .. CommandApprovals.Options]
                ),
                CommandLineOptions.Command(
                    "keep",
                    "Cancel the expiry of a lost deployment's backups.",
                    "strongroom backup region keep --region xx-central-1 --cluster cluster-abcdefghijk",
                    KeepAsync,
                    CommandLineOptions.Directory,
                    Region,
                    Cluster
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the regions whose backups are stored outside this deployment.",
                    "strongroom backup region list",
                    List,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom backup region list"
        );

    private static async Task<int> StoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var regions = new RegionFiles(layout);
        var region = parsed.GetValue(OwnRegion) ?? regions.TargetOf(regions.HomeRegion) ?? regions.HomeRegion;
        var record = BackupRepositoryOptions.Parse(parsed, parsed.GetValue(Store)!, region);
        ServiceFolders.Require(layout, record);
        layout.Create();
        var key = Path.GetFullPath(parsed.GetValue(Key)!);
        var isNew = !File.Exists(key);
        try
        {
            var change = new RepositoryChange(layout);
            using var approvals = new CommandApprovals(parsed);
            approvals.ClusterId = approvals.AreChosen ? change.FindApprovingCluster() : null;
            await approvals.RunProcedureAsync("to approve this repository", _ => change.RunAsync(region, record, key, cancel), answer: "", cancel);
            Screen.Done($"{region} has its backups in {record.Store}");
        }
        finally
        {
            // A change that waits for approvals has created the key too.
            if (isNew && File.Exists(key))
            {
                Screen.Line(
                    $"{key} is new. Keep a copy away from this machine and from the backups, because anyone who has both can read the keys. Other deployments need it to use the backups."
                );
            }
        }

        if (regions.ListUncopied(region).Any())
        {
            Screen.Progress.Warning(
                "Each machine copies its backups and the logs in the background. Keep the former repository and its key until `strongroom backup region list` "
                    + "shows the new one without a warning on every machine. Backups of lost or removed machines are not copied, so keep both while you need those."
            );
        }

        if (IsInside(key, record.Store))
        {
            Screen.Progress.Warning($"{key} is in the repository, so anyone who can read the repository can read the keys. Move it elsewhere.");
        }

        if (IsInside(record.Store, layout.Root))
        {
            Screen.Progress.Warning($"{record.Store} is in the deployment's folder. Unless it is a mounted file system, it is lost with this machine.");
        }

        return 0;

        static bool IsInside(string path, string folder) => path.StartsWith(Path.TrimEndingDirectorySeparator(folder) + "/", StringComparison.Ordinal);
    }

    private static async Task<int> ExpireAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = parsed.GetValue(Cluster)!;
        var isConfirmed = parsed.GetValue(Yes);
        var backups = new LostBackups(parsed.Layout(), parsed.GetValue(Region)!);
        using var approvals = new CommandApprovals(parsed) { ClusterId = cluster };
        await approvals.RunProcedureAsync(
            "to approve the expiry",
            _ =>
                backups.RequestAsync(cluster, parsed.GetValue(KeepDays), parsed.GetValue(IncludingLast), Confirm, Screen.Progress, TimeProvider.System, cancel),
            answer: "",
            cancel
        );
        return 0;

        // The request runs again after its approval, and must not ask again.
        bool Confirm()
        {
            isConfirmed =
                isConfirmed
                || Question.Confirm(
                    "Is the deployment that made them permanently lost?",
                    "Nothing was changed: there is no terminal to confirm it on. Add --yes."
                );
            return isConfirmed;
        }
    }

    private static async Task<int> KeepAsync(ParseResult parsed, CancellationToken cancel)
    {
        await new LostBackups(parsed.Layout(), parsed.GetValue(Region)!).CancelAsync(parsed.GetValue(Cluster)!, cancel);
        Screen.Done($"the remaining backups of {parsed.GetValue(Cluster)} by lost deployments do not expire");
        return 0;
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var regions = new RegionFiles(parsed.Layout());
        Results.Print(parsed, ["region", "backups"], [.. regions.Stored.Select(region => new Cell[] { region, regions.Read(region)!.Store })]);
        foreach (var region in regions.Stored)
        {
            foreach (var files in regions.ListUncopied(region))
            {
                Screen.Warning(
                    $"Keep the former repository of {region} and its key: this machine has not copied the {files} yet. If this lasts, run `strongroom status`."
                );
            }
        }

        return Task.FromResult(0);
    }
}
