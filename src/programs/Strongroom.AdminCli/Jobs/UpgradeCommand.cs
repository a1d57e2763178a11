using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom upgrade</c> restarts all machines into the programs and libraries that are installed on them.</summary>
internal static class UpgradeCommand
{
    public static Option<bool> Check { get; } =
        new("--check")
        {
            Description = "change nothing. Print the steps that apply, and whether you can go back. Run it from the new package, before you install that",
        };

    public static Command Create() =>
        CommandLineOptions.Command(
            "upgrade",
            "Make a backup, and restart the machines one at a time into the versions that are installed on them. The HSMs stay unsealed. Use it also after an update of libssl or etcd.",
            "strongroom upgrade",
            RunAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            Check
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var named = parsed.GetValue(ClusterCommand.Cluster);
        var all = DeploymentFile.Read(layout).Clusters;
        foreach (var cluster in named is null && all is not [] ? all : [new ClusterControl(layout).Find(named)])
        {
            await (
                parsed.GetValue(Check)
                    ? UpgradeCheck.RunAsync(layout, cluster, Screen.Progress, cancel)
                    : RestartJob.RunAsync(JobCommands.Begin(parsed, cluster), cancel)
            );
        }

        return 0;
    }
}
