using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HostChecksTests : EmptyDeployment
{
    [Fact]
    public void Only_programs_that_are_not_in_the_search_path_are_advised()
    {
        Put("first/openssl");
        Put("second/aws");
        Put("unsearched/pkcs11-tool");

        var advice = HostChecks.Run(Layout, $"{At("first")}::{At("second")}", isRunning: true).Where(finding => finding.Kind != FindingKind.Passed).ToArray();

        Assert.All(advice, finding => Assert.Equal(FindingKind.HostAdvice, finding.Kind));
        var programs = advice.Select(finding => finding.Subject).Except(["memory", "ports", "clock"]);
        Assert.Equal(ThisHost.IsImage ? "" : "pkcs11-tool", string.Join(' ', programs));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Failed_check_makes_the_host_unfit_only_while_no_hsm_runs(bool isRunning)
    {
        // No address can be chosen without the list of HSMs.
        Put(Layout.DeploymentFile, "{");

        var found = HostChecks.Run(Layout, At("empty"), isRunning).ToArray();

        var ports = Assert.Single(found, finding => finding.Subject == "ports");
        Assert.Equal(isRunning ? FindingKind.HostAdvice : FindingKind.HostUnfit, ports.Kind);
        Assert.DoesNotContain(found, finding => finding.Kind == FindingKind.HostUnfit && finding.Subject is not ("ports" or "memory"));
    }
}
