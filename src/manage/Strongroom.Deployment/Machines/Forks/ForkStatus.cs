using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Status.OfMachines;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>A cluster whose store lacks acknowledged commits.</summary>
/// <param name="Steps">The lines that say what to do.</param>
public sealed record ForkStatus(string Cluster, string Text, string[] Steps)
{
    /// <param name="machines">Null unless Strongroom runs a member of etcd on each machine.</param>
    internal static async Task<ForkStatus[]> ReadAsync(Layout layout, Task<MachinesStatus>? machines, CancellationToken cancel)
    {
        List<ForkStatus> forks = [];
        foreach (var cluster in DeploymentFile.Read(layout).Clusters.Where(cluster => cluster.Member is not { IsRecovering: true }))
        {
            var facts = await ForkFacts.ReadAsync(layout, cluster, cancel);
            var status = cluster.Member is null || machines is null ? null : await machines;
            var rows = status?.Machines ?? [];
            var isForked = facts.Missing is not [] || rows.Any(row => row.Fork is not null || row.IsAccepting);
            if (isForked && status is not { IsRemoved: true })
            {
                var advice = new ForkAdvice(layout.Root, cluster.Cluster, facts, rows, FindRepository(layout, cluster));
                if (advice.Find() is { } fork)
                {
                    forks.Add(fork);
                }
            }
        }

        return [.. forks];
    }

    private static string? FindRepository(Layout layout, DeployedCluster cluster)
    {
        try
        {
            var regions = new RegionFiles(layout);
            return regions.ReadTarget(regions.RegionOf(cluster))?.Store;
        }
        catch (RefusalException)
        {
            return null; // The status of the backups names the damaged file.
        }
    }
}
