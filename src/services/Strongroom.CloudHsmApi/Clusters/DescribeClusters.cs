using Strongroom.CloudHsmApi.Hsms;
using Strongroom.CloudHsmApi.Work;

namespace Strongroom.CloudHsmApi.Clusters;

internal sealed class DescribeClusters(ApiFile records, IHsmFleet fleet, ClusterWatch watch, TimeProvider time, Troubles troubles)
{
    private const int MaxListed = 25;

    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        var filters = Filters.Read(call.Input, "clusterIds", "vpcIds", "states");
        var now = time.GetUtcNow();
        var candidates = records.Current.Clusters.Where(cluster =>
            cluster.BelongsTo(call)
            && (cluster.Deleted is not { } deleted || now - deleted < ClusterEntry.ListedAfterDeletion)
            && filters.Matches("clusterIds", cluster.Cluster)
            && filters.Matches("vpcIds", ClusterDocument.VpcIdOf(cluster))
        );
        var observed = await Task.WhenAll(candidates.Select(cluster => watch.RefreshAsync(cluster, cancel)));
        var matches = observed.Where(entry => filters.Matches("states", ClusterDocument.State(entry.Cluster, entry.Snapshot).State));
        var page = ListPage.Of(matches, entry => ListPage.SortKeyByTime(entry.Cluster.Created, entry.Cluster.Cluster), call, MaxListed);
        var documents = await Task.WhenAll(page.Items.Select(entry => ShowAsync(entry.Cluster, entry.Snapshot, cancel)));
        return Members.Compact(new JsonObject { ["Clusters"] = Members.Array(documents), ["NextToken"] = page.NextToken });
    }

    private async Task<JsonObject> ShowAsync(ClusterEntry cluster, ClusterSnapshot snapshot, CancellationToken cancel)
    {
        var certificates = await fleet.ReadCertificatesAsync(cluster.Cluster, snapshot, cancel);
        return ClusterDocument.Write(cluster, snapshot, certificates, troubles.FindLastFailure(cluster.Cluster));
    }
}
