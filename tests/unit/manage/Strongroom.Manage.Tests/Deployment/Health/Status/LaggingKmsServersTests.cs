using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class LaggingKmsServersTests
{
    [Fact]
    public void Dead_server_is_named_once_with_the_command_that_withdraws_it()
    {
        var module = new ModuleReport
        {
            KmsLagSeconds = new() { ["kms-dead"] = 7200, ["kms-live"] = 60 },
        };
        var hsm = new HsmStatus("hsm-a", "cluster-a", HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new() { Module = module });

        var finding = Assert.Single(ServerRules.Find(new(new DeploymentStatus("/d", 1, [hsm, hsm with { Hsm = "hsm-b" }]), default)));

        Assert.EndsWith("kms server delete --dir /d --cluster cluster-a kms-dead", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0UL, 3601UL, 3601UL, true)]
    [InlineData(3601UL, 0UL, 3601UL, true)]
    [InlineData(3601UL, 7200UL, 7200UL, true)]
    [InlineData(0UL, 3600UL, 3600UL, false)]
    public void Server_lags_when_any_hsm_of_its_cluster_has_waited_over_an_hour(ulong first, ulong second, ulong lag, bool isLagging)
    {
        var status = new DeploymentStatus("/d", 1, [Hsm("hsm-a", "cluster-a", first), Hsm("hsm-b", "cluster-a", second), Hsm("hsm-c", "cluster-b", 5)]);

        var servers = LaggingKmsServers.ListEnrolled(status).ToArray();

        Assert.Equal(2, servers.Length);
        Assert.Equal(("cluster-a", "kms-a", lag, isLagging), servers[0]);
        Assert.Equal(("cluster-b", "kms-a", 5UL, false), servers[1]);
    }

    private static HsmStatus Hsm(string name, string cluster, ulong lag)
    {
        var module = new ModuleReport { KmsLagSeconds = new() { ["kms-a"] = lag } };
        return new(name, cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new() { Module = module });
    }
}
