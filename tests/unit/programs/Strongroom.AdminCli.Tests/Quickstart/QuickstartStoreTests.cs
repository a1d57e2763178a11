using Strongroom.AdminCli.Quickstart;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Quickstart;

[Collection(typeof(AloneInProcess))]
public sealed class QuickstartStoreTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(null, true)]
    public async Task New_cluster_gets_etcd_when_chosen_or_when_the_replaced_one_had_it(bool? wantsEtcd, bool hadEtcd)
    {
        await using var machine = new AnsweringMachine();
        await using var setup = new QuickstartSetup(machine.Layout, "FIPS", 1, wantsEtcd, isVerbose: false);
        if (hadEtcd)
        {
            setup.Cluster = machine.Cluster with { Etcd = [new("etcd-a", "127.0.0.2")] };
        }

        // No etcd runs here, so the wait for it is interrupted.
        var interrupted = new CancellationToken(canceled: true);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => setup.PrepareClusterAsync(interrupted));

        Assert.Equal(3, Assert.Single(DeploymentFile.Read(machine.Layout).Clusters).Etcd?.Length);
    }
}
