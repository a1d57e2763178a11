using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ContainerHealthTests : EmptyDeployment
{
    [Theory]
    [InlineData("servers-down", 60UL, false)]
    [InlineData("endpoint-failing", 60UL, false)]
    [InlineData("kms-failing", 60UL, false)]
    [InlineData("servers-silent", 59UL, false)]
    [InlineData("servers-silent", 60UL, true)]
    [InlineData("hsm-sealed", 1UL, true)]
    [InlineData("clock-wrong", 60UL, true)]
    public void Container_with_an_active_hsm_fails_only_for_a_fault_of_its_servers(string code, ulong uptime, bool isHealthy)
    {
        var status = Found.With(Found.Hsm with { UptimeSeconds = uptime }, Found.Hsm with { State = HsmRunState.Sealed });
        var finding = new Finding(FindingKind.Find(code)!, "subject", "text");

        Assert.Equal(isHealthy ? null : finding, ContainerHealth.FindObstacle(status, new([finding])));
    }

    [Fact]
    public void Servers_without_an_endpoint_do_not_count() =>
        Assert.Null(ContainerHealth.FindObstacle(Found.With(Found.Hsm), new([new(FindingKind.ServersDown, "", "") { Stops = Calls.Xks }])));

    [Theory]
    [InlineData("hsm-without-store")]
    [InlineData("clock-wrong")]
    public void Development_mode_must_serve_all_calls(string code)
    {
        var status = Found.With(Found.Hsm with { Cluster = "cluster-devonlyaaaaaaaaa" });

        Assert.Equal(code, ContainerHealth.FindObstacle(status, new([new(FindingKind.Find(code)!, "", "")]))?.Kind.Code);
    }

    [Fact]
    public void Named_deployment_is_used_when_it_exists()
    {
        Deploy();

        Assert.Same(Layout, ContainerHealth.FindDeployment(Layout));
    }
}
