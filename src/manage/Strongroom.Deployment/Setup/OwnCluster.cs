using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Setup;

/// <summary>
/// Creates the cluster of <c>init</c> or <c>quickstart</c>, and stores its activation code. The HSM returns the code only once, so a command that is killed
/// in between leaves a cluster that nobody can activate. The caller must have the deployment's lock (<see cref="HsmChanges"/>).
/// </summary>
public sealed class OwnCluster(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);
    private readonly ActivationCode _code = new(layout);
    private readonly CustomerFolder _folder = new(layout);

    /// <summary>Creates the cluster on its first HSM, which must be running, blank and certified.</summary>
    public Task CreateAsync(DeployedCluster cluster) =>
        Uninterrupted.RunAsync(async () =>
        {
            if (_code.IsSaved)
            {
                _code.Delete(); // It belongs to a cluster that was deleted before its activation.
            }

            _folder.MarkUnfinished(cluster);
            _code.Save((await _clusters.CreateClusterAsync(cluster, CancellationToken.None)).ActivationCode);
            _folder.DeleteUnfinishedMark();
        });

    /// <summary>Deletes the cluster and its HSM if <see cref="CreateAsync"/> began but did not store the activation
    /// code. Such a cluster has no users or keys.</summary>
    /// <param name="state">The state of its first HSM. An HSM that is still creating the cluster is blank.</param>
    /// <returns>Whether the cluster was deleted.</returns>
    public async Task<bool> DeleteIfUnfinishedAsync(DeployedCluster cluster, HsmRunState state, CancellationToken cancel)
    {
        if (!_folder.IsUnfinished(cluster))
        {
            return false;
        }

        if (_code.IsSaved)
        {
            _folder.DeleteUnfinishedMark();
            return false;
        }

        // An initialized HSM reports "uninitialized" until it listens, so also check that it has no certificates.
        // If the HSM is still creating the cluster, GetCertificatesAsync waits for that.
        var isOnlyNewHsm = state is HsmRunState.Blank or HsmRunState.Uninitialized && DeploymentFile.Read(layout) is { Clusters.Length: 1, Hsms.Length: 1 };
        if (!isOnlyNewHsm || await _clusters.GetCertificatesAsync(cluster, cancel) is not { ClusterCertificate: "", TrustAnchor: "" })
        {
            return false;
        }

        progress.Note(
            $"An earlier run ended while it created {cluster.Cluster}. That cluster has no users or keys, so a new cluster with a new HSM replaces it."
        );
        await new ClusterDeletion(layout, time).RunAsync(cluster, cancel);
        _folder.DeleteUnfinishedMark();
        return true;
    }
}
