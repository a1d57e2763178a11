using Strongroom.CloudHsmApi.Hsms;
using Strongroom.CloudHsmApi.Work;

namespace Strongroom.CloudHsmApi.Clusters;

/// <summary>The operation DescribeClusters, with its filters and pages.</summary>
internal sealed class DescribeClusters(ApiFile records, IHsmFleet fleet, ClusterWatch watch, TimeProvider time, Troubles troubles)
{
    private const int MaxListed = 25;

    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        var filters = Filters.Read(call.Input, "clusterIds", "vpcIds", "states");
        var now = time.GetUtcNow();
        var asked = records.Current.Clusters.Where(cluster =>
            cluster.BelongsTo(call)
            && (cluster.Deleted is not { } deleted || now - deleted < ClusterEntry.ListedAfterDeletion)
            && filters.Admit("clusterIds", cluster.Cluster)
            && filters.Admit("vpcIds", ClusterDocument.Vpc(cluster))
        );
        var seen = await Task.WhenAll(asked.Select(cluster => watch.LookAsync(cluster, cancel)));
        var page = ListPage.Of(
            seen.Where(one => filters.Admit("states", ClusterDocument.State(one.Cluster, one.Snapshot).State)),
            one => ListPage.ByTime(one.Cluster.Created, one.Cluster.Cluster),
            call,
            MaxListed
        );
        var documents = await Task.WhenAll(
            page.Items.Select(async one =>
                ClusterDocument.Write(
                    one.Cluster,
                    one.Snapshot,
                    await fleet.ReadCertificatesAsync(one.Cluster.Cluster, one.Snapshot, cancel),
                    troubles.Of(one.Cluster.Cluster)
                )
            )
        );
        return Members.Compact(new JsonObject { ["Clusters"] = Members.Array(documents), ["NextToken"] = page.NextToken });
    }
}
