using System.CommandLine;
using System.Diagnostics;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// <c>strongroom hsm restart</c> restarts one HSM. People run it for one HSM after another, so it leaves no HSM
/// sealed, and stops no HSM that the cluster needs.
/// </summary>
internal static class RestartCommand
{
    private static readonly Option<string> Hsm = new("--hsm")
    {
        Description = "HSM id",
        HelpName = "HSM",
        Required = true,
    };

    // If the service has the passphrase, it unseals the HSM within a second.
    private static readonly TimeSpan ServiceUnsealsWithin = TimeSpan.FromSeconds(4);

    public static Command Create() =>
        CommandLineOptions.Command(
            "restart",
            "Restart one HSM with the installed version, and wait until it serves. strongroom-hsm asks for its passphrase or shares. To upgrade a cluster without downtime, restart its HSMs one at a time.",
            "strongroom hsm restart --hsm hsm-abcdefghijk",
            RunAsync,
            CommandLineOptions.Directory,
            ClusterCommand.Cluster,
            Hsm
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var id = HsmId.Parse(parsed.GetValue(Hsm)!);

        // Only one restart runs at a time. Otherwise two commands could each find that the other's HSM serves, and then stop both.
        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
        var hsm = clusters.Hsms(cluster).FirstOrDefault(known => known.Hsm == id.Value)
            ?? throw new RefusalException($"{cluster.Cluster} has no HSM {id} on this machine.", OwnCommand.In(layout, "hsm list"));
        await OwnService.RequireAsync(layout, cancel);
        await RequireOthersAsync(layout, cluster, hsm, cancel);
        return await StartAnewAsync(layout, cluster, hsm, cancel);
    }

    /// <summary>Restarts an HSM, unseals it if it has a passphrase, and shows the status.</summary>
    /// <returns>The command's exit code.</returns>
    public static async Task<int> StartAnewAsync(Layout layout, DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel)
    {
        var id = HsmId.Parse(hsm.Hsm);
        var began = Stopwatch.GetTimestamp();
        Screen.Note($"Restarting {id}");
        var status = await RestartAsync();
        if (StateOf(status) == HsmRunState.Sealed)
        {
            Screen.Note($"{id} of {cluster.Cluster} is sealed");

            // The service may have unsealed the HSM while a person was typing.
            if (
                !await HsmCommand.RunAsync(["unseal", "--state", layout.Hsm(id)], takesPassphrase: true, cancel)
                && StateOf(await new StatusReader(layout).ReadAsync(cancel)) == HsmRunState.Sealed
            )
            {
                throw new RefusalException(
                    $"{id} is sealed; the line above says why. Don't restart another HSM before this one serves.",
                    OwnCommand.In(layout, "unseal")
                );
            }

            status = await new Readiness(layout).StartAsync(cancel);
        }

        var isBack = StateOf(status) is not (HsmRunState.Down or HsmRunState.Failed or HsmRunState.Sealed or HsmRunState.Unaccepted);
        if (isBack)
        {
            Screen.Step(status.IsServing ? "every HSM serves" : $"{id} is restarted", began);
        }

        StatusCommand.Show(status);
        return isBack ? 0 : 1;

        HsmRunState StateOf(DeploymentStatus seen) => seen.Hsms.First(other => other.Hsm == id.Value).State;

        async Task<DeploymentStatus> RestartAsync()
        {
            await new SupervisorControl(layout).RestartAsync(id.Value, cancel);
            var seen = await new Readiness(layout).StartAsync(cancel);
            for (var poll = new PollTimer(ServiceUnsealsWithin); StateOf(seen) == HsmRunState.Sealed && !poll.IsOver; await poll.PauseAsync(cancel))
            {
                seen = await new StatusReader(layout).ReadAsync(cancel);
            }

            return seen;
        }
    }

    /// <summary>
    /// Refuses to restart an HSM that applications need. While the HSM restarts, another one has to serve. The only HSM of a cluster may
    /// restart, unless it would stay sealed afterwards.
    /// </summary>
    public static async Task RequireOthersAsync(Layout layout, DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel)
    {
        var all = (await new ClusterControl(layout).DescribeAsync(cluster, cancel)).Hsms;
        if (all.FirstOrDefault(one => one.Hsm == hsm.Hsm) is not { State: CloudHsmState.Active } || all.Any(other => other.Hsm != hsm.Hsm && other.State == CloudHsmState.Active))
        {
            return;
        }

        if (all.Length > 1)
        {
            throw new RefusalException($"No other HSM of {cluster.Cluster} serves, so {hsm.Hsm} is not restarted.", OwnCommand.In(layout, "status"));
        }

        if (RootsOfTrust.NeedsPerson(hsm.RootOfTrust) && new FileInfo("/proc/self/fd/0").LinkTarget == "/dev/null")
        {
            var secret = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) ? "passphrase" : "shares";
            throw new RefusalException(
                $"{hsm.Hsm} needs its {secret} after the restart, and nobody can type it here, so it is not restarted.",
                $"Run the command in a terminal, or give it the {secret} on standard input."
            );
        }
    }
}
