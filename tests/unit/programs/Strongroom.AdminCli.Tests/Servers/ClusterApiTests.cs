using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.ServiceHost.Control;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ClusterApiTests
{
    [Fact]
    public async Task Clusters_are_maintained_without_an_endpoint()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        DeploymentFile.Change(layout, deployment =>
            deployment with
            {
                Clusters = [new DeployedCluster(ClusterId.New().Value, "FIPS", TimeProvider.System.GetUtcNow())],
            }
        );
        using var service = new ClusterApi(layout, NullLogger.Instance, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = service.RunAsync(stop.Token);
        await Waiting.UntilAsync(() => ApiFile.ReadFrom(layout).Clusters is [{ Account: Ownership.Nobody }]);

        await stop.CancelAsync();
        await running;
    }
}
