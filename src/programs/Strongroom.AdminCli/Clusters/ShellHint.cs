using Strongroom.Deployment.Clients;

namespace Strongroom.AdminCli.Clusters;

/// <summary>Shows how a shell on this machine can use a cluster.</summary>
internal static class ShellHint
{
    /// <summary>Writes DIR/client and DIR/env if they do not exist, and shows how to use them. Files for another cluster are not changed.</summary>
    public static async Task ShowAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        if (await ClientFiles.WriteMissingAsync(layout, cluster, cancel))
        {
            Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
        }
    }
}
