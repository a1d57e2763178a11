using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Deployment.Setup;

/// <summary>The choices of <c>cluster create</c>, <c>apply</c> and the CloudHSM API. Their customer gets the activation code, and does the rest.</summary>
/// <param name="again">The command that continues after an HSM has stayed sealed.</param>
public sealed class UnclaimedCluster(DeployedCluster cluster, NewHsm first, string again = "", byte[]? rootsPassphrase = null) : SetupChoices
{
    public override string Command => "cluster create";

    public string CommandToContinue => again;

    /// <summary>Finds a cluster whose <c>cluster create</c> ended before it showed the activation code.</summary>
    /// <remarks>A cluster with a trust anchor does not count, because a customer has already claimed it.</remarks>
    public static DeployedCluster? FindUnfinished(Layout layout)
    {
        var deployment = DeploymentFile.Read(layout);
        var folders = new HsmStateFolders(layout);
        var markedClusters = deployment.Hsms.Where(hsm => folders.IsMarked(hsm.Id, UnfinishedCommand.ClusterCreate)).Select(hsm => hsm.Cluster).ToHashSet();
        return Array.Find(deployment.Clusters, IsUnfinished);

        bool IsUnfinished(DeployedCluster listed) => markedClusters.Contains(listed.Cluster) && !new ClusterFolder(layout, listed.Id).HasTrustAnchor;
    }

    public override Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel) => Task.FromResult(cluster);

    public override NewHsm ChooseHsm(DeployedCluster cluster, int index) => first;

    public override Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel) =>
        provisioner.StartAsync(hsm, again, cancel);

    public override byte[] ReadRootsPassphrase() => rootsPassphrase ?? [];
}
