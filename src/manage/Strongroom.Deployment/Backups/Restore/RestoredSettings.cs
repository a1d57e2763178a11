using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>The last step of a restore. The shared settings can be read only after admins have accepted the cluster.</summary>
internal static class RestoredSettings
{
    private static readonly TimeSpan AppliedWithin = TimeSpan.FromSeconds(60);

    /// <summary>Writes the cluster's settings into this machine's files, and waits until the servers have done the same for those of the KMS.</summary>
    public static async Task ApplyAsync(Layout layout, DeployedCluster cluster, TimeProvider time, CancellationToken cancel)
    {
        var settings = new SharedSettings(layout);
        for (var poll = new PollTimer(AppliedWithin, time); settings.IsRestoring(cluster.Cluster); await poll.PauseAsync(cancel))
        {
            var (_, failures) = settings.Update(withKms: false);
            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"{cluster.Cluster} serves, but not all settings of its backup are in use. {failures.FirstOrDefault("`strongroom logs` says why.")}",
                    $"Remove the cause, and run:\n{OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster)}"
                );
            }
        }
    }
}
