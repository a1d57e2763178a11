using Strongroom.Client;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clients;

/// <summary>Gives this machine's clients the cluster's CA after admins have changed it on another machine.</summary>
public sealed class AuthorityFollower(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // Failures are ignored, because the next round tries again. For example, a sealed HSM refuses.
    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            TimeProvider.System,
            FollowAsync,
            failed => failed is RefusalException or HsmRefusedException or HsmUnreachableException or IOException or UnauthorizedAccessException,
            _ => { },
            stop
        );

    internal async Task FollowAsync(CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var folder = new ClientFolder(layout);
        foreach (var cluster in deployment.Clusters.Where(folder.HasEntryFor))
        {
            var hsms = deployment.Hsms.Where(hsm => hsm.Cluster == cluster.Cluster);
            if (hsms.Any(hsm => folder.LacksAuthorityOf(new HsmClusterFiles(layout, hsm.Id).TrustAnchorFile)))
            {
                await ClientFiles.FollowAuthorityAsync(layout, cluster, cancel);
            }
        }
    }
}
