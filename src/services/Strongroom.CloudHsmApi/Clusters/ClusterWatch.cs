using System.Collections.Concurrent;
using Strongroom.CloudHsmApi.Hsms;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>
/// Updates the API's records after changes that are made outside the API: people activate clusters, and create and delete them with commands.
/// </summary>
/// <param name="account">The account that owns clusters created by commands.</param>
/// <param name="time">The wall clock.</param>
internal sealed class ClusterWatch(ApiFile records, IHsmFleet fleet, string account, string region, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly string[] DefaultZones = ["a", "b", "c"];

    // When the HSMs of each cluster were last asked.
    private readonly ConcurrentDictionary<string, long> _looked = new(StringComparer.Ordinal);

    /// <summary>Adds new clusters from strongroom.json to the API's records. Marks clusters as deleted if strongroom.json no longer lists them.</summary>
    public void FollowDeployment()
    {
        ApiRecord before;
        ApiRecord followed;
        do
        {
            // Read the record first, then strongroom.json. If the API changes a cluster between the two, the record has changed too, and both are read again.
            before = records.Current;
            followed = Followed(before, fleet.Read());
        } while (
            !ReferenceEquals(followed, before) && !ReferenceEquals(followed, records.Change(record => ReferenceEquals(record, before) ? followed : record))
        );
    }

    /// <summary>Whether it is time to check if people have initialized or activated a cluster.</summary>
    public bool IsDue(ClusterEntry cluster) => !_looked.TryGetValue(cluster.Cluster, out var last) || time.GetElapsedTime(last) >= Interval;

    /// <summary>Asks a cluster's HSMs for their state, and records how far the cluster's setup has come.</summary>
    /// <returns>The cluster's updated record, and the state of its HSMs.</returns>
    public async Task<(ClusterEntry Cluster, ClusterSnapshot Snapshot)> LookAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        _looked[cluster.Cluster] = time.GetTimestamp();
        while (true)
        {
            var before = records.Current.Find(cluster.Cluster) ?? cluster;
            var snapshot = await fleet.DescribeAsync(cluster.Cluster, cancel);
            var after = RecordStage(cluster, snapshot);

            // If a task has ended meanwhile, the snapshot can lack a new HSM or show a deleted one.
            if (before.Tasks.All(task => after.Tasks.Any(open => open.Hsm == task.Hsm)))
            {
                return (after, snapshot);
            }
        }
    }

    private ClusterEntry RecordStage(ClusterEntry cluster, ClusterSnapshot snapshot)
    {
        var record = records.Current;
        if (record.Find(cluster.Cluster) is { } known && snapshot.Stage > known.Stage)
        {
            record = records.Change(current =>
                current.Find(cluster.Cluster) is { } entry && snapshot.Stage > entry.Stage && IsStillThere(snapshot)
                    ? current.With(Advance(entry, snapshot.Stage))
                    : current
            );
        }

        return record.Find(cluster.Cluster) ?? cluster;
    }

    // The HSMs may have been deleted since they were asked. The users of a new cluster are then deleted too.
    private bool IsStillThere(ClusterSnapshot snapshot) => fleet.Read().Hsms.Any(hsm => snapshot.Hsms.Any(seen => seen.Hsm == hsm.Hsm));

    private static ClusterEntry Advance(ClusterEntry cluster, ClusterStage stage) =>
        cluster with
        {
            Stage = stage,
            ActivationCode = stage == ClusterStage.Active ? null : cluster.ActivationCode,
        };

    private ApiRecord Followed(ApiRecord record, DeploymentRecord deployment)
    {
        foreach (
            var cluster in deployment.Clusters.Where(cluster =>
                cluster.Mode != DeployedCluster.UnknownMode && record.Find(cluster.Cluster) is null or { Deleted: not null }
            )
        )
        {
            record = record.With(Adopt(cluster, deployment));
        }

        foreach (
            var gone in record.Clusters.Where(entry =>
                entry is { IsDeployed: true, IsDeleting: false, Deleted: null, Tasks: [] }
                && deployment.Clusters.All(cluster => cluster.Cluster != entry.Cluster)
            )
        )
        {
            record = record.With(gone with { Deleted = time.GetUtcNow() });
        }

        return record;
    }

    private ClusterEntry Adopt(DeployedCluster cluster, DeploymentRecord deployment) =>
        new(cluster.Cluster, account, region, HsmTypes.Newest, cluster.Mode, cluster.Created)
        {
            Subnets =
            [
                .. deployment
                    .Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)
                    .Select(hsm => hsm.Zone)
                    .Union(DefaultZones)
                    .Order(StringComparer.Ordinal)
                    .Select(zone => ZoneSubnet.Of(account, region, zone)),
            ],
            IsDeployed = true,
            IsAdopted = true,
            Sharing = new(),
        };
}
