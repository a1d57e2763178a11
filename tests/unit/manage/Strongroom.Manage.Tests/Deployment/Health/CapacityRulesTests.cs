using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class CapacityRulesTests
{
    [Fact]
    public void Only_limits_that_are_nearly_reached_are_named()
    {
        LimitUse[] limits = [new("connections", 95, 100, 3, 1), new("handshakes", 89, 100, 0, 0)];
        var hsm = new HsmStatus("hsm-a", "cluster-a", HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new() { Limits = limits });

        var findings = CapacityRules.Find(new DeploymentStatus("/d", 1, [hsm]) { ServerLimits = [new("kmip-connections", 9, 10, 0, 0)] });

        Assert.Equal(
            [
                "hsm-a: 95 of 100 connections are in use. Since the start, 3 idle ones were dropped and 1 new ones were refused",
                "servers: 9 of 10 kmip-connections are in use. Since the start, 0 idle ones were dropped and 0 new ones were refused",
            ],
            findings.Select(finding => finding.Text)
        );
    }
}
