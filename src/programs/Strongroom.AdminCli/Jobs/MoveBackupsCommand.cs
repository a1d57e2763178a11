using Strongroom.AdminCli.Backups;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom backup repository move</c> moves the backups of all machines to another repository.</summary>
internal static class MoveBackupsCommand
{
    private static readonly Argument<string> Location = new("LOCATION") { Description = "the new repository: a folder, or s3://BUCKET/PREFIX" };

    private static readonly Option<string?> Region = new("--region")
    {
        Description = "the region whose own repository moves (default: the repository that all regions without their own use)",
        HelpName = "REGION",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "move",
            "Move the backups and logs of every machine to another repository, which keeps the region key. All machines try it first, so no backup fails. The access key for S3 is read once, and given to all machines.",
            "strongroom backup repository move /mnt/new-backups",
            RunAsync,
            [Location, Region, .. BackupRepositoryOptions.S3, .. BackupRepositoryOptions.Uploads, .. JobCommands.Options]
        );

    private static Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.CreateRun(parsed);
        var regions = new RegionFiles(parsed.Layout());
        var region = parsed.GetValue(Region) ?? regions.FindTargetRegion(regions.HomeRegion) ?? regions.HomeRegion;
        var repository = BackupRepositoryOptions.Parse(parsed, parsed.GetValue(Location)!, region);
        return JobCommands.RunApprovedAsync(parsed, run, () => RepositoryJob.RunAsync(run, region, repository, cancel), cancel);
    }
}
