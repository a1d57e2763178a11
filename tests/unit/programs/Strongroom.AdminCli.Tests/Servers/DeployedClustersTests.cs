using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.ServiceHost.KmsHosting;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class DeployedClustersTests
{
    // A custom key store reports INSUFFICIENT_CLOUDHSM_HSMS for the first cluster, and CLUSTER_NOT_FOUND for the others.
    [Fact]
    public async Task Cluster_without_HSMs_is_found_until_it_is_deleted()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var empty = new ClusterEntry("cluster-aaaaaaaaaaa", "123456789012", "xx-central-1", "hsm2m.medium", "FIPS", DateTimeOffset.UnixEpoch);
        using (var records = ApiFile.Open(layout))
        {
            records.Change(record => record with { Clusters = [empty, empty with { Cluster = "cluster-bbbbbbbbbbb", Deleted = DateTimeOffset.UnixEpoch }] });
        }

        var answers = new ControlAnswers();
        new ClusterAnswers(layout, TimeProvider.System).AddTo(answers);
        var clusters = new DeployedClusters(layout, new(layout, answers));
        Assert.True(await clusters.FindAsync(empty.Cluster, TestContext.Current.CancellationToken) is { IsActive: false, Zones: [] });
        Assert.Null(await clusters.FindAsync("cluster-bbbbbbbbbbb", TestContext.Current.CancellationToken));
        Assert.Null(await clusters.FindAsync("cluster-ccccccccccc", TestContext.Current.CancellationToken));
    }
}
