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
        List<ForkStatus?> found = [];
        foreach (var cluster in DeploymentFile.Read(layout).Clusters.Where(cluster => cluster.Member is not { IsRecovering: true }))
        {
            var facts = await ForkFacts.ReadAsync(layout, cluster, cancel);
            var all = cluster.Member is null || machines is null ? null : await machines;
            if (all is not { IsRemoved: true })
            {
                var isForked = facts.Missing is not [] || all?.Machines.Any(machine => machine.Fork is not null || machine.IsAccepting) == true;
                found.Add(isForked ? new ForkAdvice(layout.Root, cluster.Cluster, facts, all?.Machines ?? [], FindRepository(layout, cluster)).Find() : null);
            }
        }

        return [.. found.OfType<ForkStatus>()];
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
