using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom upgrade</c> restarts all machines into the programs and libraries that are installed on them.</summary>
internal static class UpgradeCommand
{
    public static Option<bool> Check { get; } =
        new("--check")
        {
            Description =
                "change nothing. Print which way of upgrading applies, its steps, and the way back. Run it from the new package, before you install that",
        };

    public static Command Create() =>
        DeploymentCommand.Create(
            "upgrade",
            "Make a backup, and restart the machines one at a time into the versions that are installed on them. The HSMs stay unsealed. Use it also after an update of libssl or etcd.",
            "strongroom upgrade",
            RunAsync,
            ClusterCommand.Cluster,
            Check
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = DeploymentFile.Read(layout).Clusters;
        if (parsed.GetValue(ClusterCommand.Cluster) is not null || clusters is [])
        {
            clusters = [parsed.FindCluster()];
        }

        foreach (var cluster in clusters)
        {
            if (parsed.GetValue(Check))
            {
                await UpgradeCheck.RunAsync(layout, cluster, Screen.Progress, cancel);
            }
            else
            {
                await RestartJob.RunAsync(JobCommands.CreateRun(parsed, cluster), cancel);
            }
        }

        // The offers come last, so that no cluster's upgrade waits for an answer.
        foreach (var cluster in parsed.GetValue(Check) ? [] : clusters)
        {
            await ProtectCommand.OfferAsync(layout, cluster, cancel);
        }
    }
}
