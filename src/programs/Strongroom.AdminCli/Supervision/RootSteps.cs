using System.Diagnostics;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>Root's answers to a command that runs as the deployment's owner. They concern only that deployment's own units.</summary>
internal static class RootSteps
{
    /// <summary>Runs systemctl for a request. Returns false if no service is installed, or systemctl fails.</summary>
    public static async Task<bool> RunAsync(Layout layout, RootRequest request)
    {
        var service = ServiceUnit.FindInstalled(layout);
        string[]? arguments = request switch
        {
            _ when service is null => null,
            RootRequest.StartService => ["start", service],
            RootRequest.RestartServers => ["try-restart", LauncherUnit.OfServers(layout).NameIn(layout)],
            RootRequest.RestartEtcd => ["try-restart", LauncherUnit.OfEtcd(layout).NameIn(layout)],
            _ => null,
        };
        if (arguments is null || await Process.RunAsync("systemctl", arguments) is not { ExitCode: 0 })
        {
            return false;
        }

        if (request != RootRequest.StartService)
        {
            Screen.Done($"restarted {arguments[1]}, which ran replaced code");
        }

        return true;
    }
}
