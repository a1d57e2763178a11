using System.Collections.Concurrent;
using Strongroom.CloudHsmApi.Hsms;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>Updates the API's records when people activate, create or delete clusters outside the API.</summary>
/// <param name="account">The account that owns clusters created by commands.</param>
internal sealed class ClusterWatch(ApiFile records, IHsmFleet fleet, string account, string region, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly string[] DefaultZones = ["a", "b", "c"];

    // When the HSMs of each cluster were last asked.
    private readonly ConcurrentDictionary<string, long> _lastRefreshes = new(StringComparer.Ordinal);

    /// <summary>Adds new clusters from strongroom.json to the API's records. Marks clusters as deleted if strongroom.json no longer lists them.</summary>
    public void FollowDeployment()
    {
        while (true)
        {
            // Read the record before strongroom.json. If the API changes a cluster in between, TryReplace fails, and
            // both are read again.
            var before = records.Current;
            var synced = SyncWithDeployment(before, fleet.Read());
            if (ReferenceEquals(synced, before) || TryReplace(before, synced))
            {
                return;
            }
        }
    }

    /// <summary>Whether it is time to check if people have initialized or activated a cluster.</summary>
    public bool IsDue(ClusterEntry cluster) => !_lastRefreshes.TryGetValue(cluster.Cluster, out var last) || time.GetElapsedTime(last) >= Interval;

    /// <summary>Asks a cluster's HSMs for their state, and records how far the cluster's setup has come.</summary>
    public async Task<(ClusterEntry Cluster, ClusterSnapshot Snapshot)> RefreshAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        _lastRefreshes[cluster.Cluster] = time.GetTimestamp();
        while (true)
        {
            var before = records.Current.Find(cluster.Cluster) ?? cluster;
            var snapshot = await fleet.DescribeAsync(cluster.Cluster, cancel);
            var after = RecordStage(cluster, snapshot);

            // Ask again if a task has ended meanwhile, because the snapshot can lack a new HSM or show a deleted one.
            var endedTasks = before.Tasks.ExceptBy(after.Tasks.Select(task => task.Hsm), task => task.Hsm);
            if (!endedTasks.Any())
            {
                return (after, snapshot);
            }
        }
    }

    // Compare-and-swap: returns false if the API's record is no longer `expected`.
    private bool TryReplace(ApiRecord expected, ApiRecord next)
    {
        var stored = records.Change(record => ReferenceEquals(record, expected) ? next : record);
        return ReferenceEquals(stored, next);
    }

    // Stores the stage that the HSMs report, if it is later than the recorded one. Returns the cluster's current entry.
    private ClusterEntry RecordStage(ClusterEntry cluster, ClusterSnapshot snapshot)
    {
        var record = records.Current;
        if (record.Find(cluster.Cluster) is { } recorded && snapshot.Stage > recorded.Stage)
        {
            // Check again, because the record may have changed since it was read.
            record = records.Change(current =>
                current.Find(cluster.Cluster) is { } entry && snapshot.Stage > entry.Stage && AnyHsmStillExists(snapshot)
                    ? current.With(entry with { Stage = snapshot.Stage, ActivationCode = CodeToKeep(entry) })
                    : current
            );
        }

        return record.Find(cluster.Cluster) ?? cluster;

        string? CodeToKeep(ClusterEntry entry) => snapshot.Stage == ClusterStage.Active ? null : entry.ActivationCode;
    }

    // The snapshot's HSMs may have been deleted meanwhile. A new cluster loses its users with its last HSM.
    private bool AnyHsmStillExists(ClusterSnapshot snapshot) => fleet.Read().Hsms.Select(hsm => hsm.Hsm).Intersect(snapshot.Hsms.Select(hsm => hsm.Hsm)).Any();

    private ApiRecord SyncWithDeployment(ApiRecord record, DeploymentRecord deployment)
    {
        var newClusters = deployment.Clusters.Where(cluster =>
            cluster.Mode != DeployedCluster.UnknownMode && record.Find(cluster.Cluster) is null or { Deleted: not null }
        );
        foreach (var cluster in newClusters)
        {
            record = record.With(CreateAdoptedEntry(cluster, deployment));
        }

        var deployed = record.Clusters.Where(entry => entry is { IsDeployed: true, IsDeleting: false, Deleted: null, Tasks: [] });
        foreach (var deleted in deployed.Where(entry => deployment.Clusters.All(cluster => cluster.Cluster != entry.Cluster)))
        {
            record = record.With(deleted with { Deleted = time.GetUtcNow() });
        }

        return record;
    }

    private ClusterEntry CreateAdoptedEntry(DeployedCluster cluster, DeploymentRecord deployment)
    {
        var usedZones = deployment.Hsms.Where(hsm => hsm.Cluster == cluster.Cluster).Select(hsm => hsm.Zone);
        var zones = usedZones.Union(DefaultZones).Order(StringComparer.Ordinal);
        return new(cluster.Cluster, account, region, HsmTypes.Newest, cluster.Mode, cluster.Created)
        {
            Subnets = [.. zones.Select(zone => ZoneSubnet.Of(account, region, zone))],
            IsDeployed = true,
            IsAdopted = true,
            Sharing = new(),
        };
    }
}
