using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Status;
using Strongroom.Deployment.Hsms.Restarting;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom hsm restart</c> restarts one HSM.</summary>
internal static class RestartCommand
{
    private static readonly Argument<string> Hsm = new("HSM") { Description = "HSM id" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "restart",
            "Restart one HSM with the installed version, and wait until it serves. It stays unsealed if it can hand its key over. Otherwise strongroom-hsm asks for its passphrase or shares.",
            "strongroom hsm restart hsm-abcdefghijk",
            RunAsync,
            ClusterCommand.Cluster,
            Hsm
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var restart = new HsmRestart(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress, TimeProvider.System, status => StatusCommand.Show(status));
        return await restart.RunAsync(parsed.GetValue(ClusterCommand.Cluster), parsed.GetValue(Hsm)!, cancel) ? 0 : 1;
    }
}
