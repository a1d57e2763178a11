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

    [Fact]
    public void Low_memory_limit_gets_the_given_kind_and_names_the_needed_size()
    {
        string[] limits = ["Max open files", "Max locked memory         1024     65536     bytes"];

        var finding = HostChecks.CheckLockedMemory(limits, FindingKind.HostAdvice);

        Assert.Equal(FindingKind.HostAdvice, finding.Kind);
        Assert.Equal("only 65536 bytes of memory may be locked; an HSM needs 4194304", finding.Text);
        Assert.StartsWith("ulimit -l unlimited", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_check_gives_a_finding_and_each_missing_program_its_package()
    {
        var found = HostChecks.Run(Layout, At("empty"), isRunning: false).ToArray();

        Assert.Contains("memory", found[0].Text);
        Assert.Matches("^ports [0-9]+ and [0-9]+ are free for another HSM$", found[1].Text);
        Assert.Contains("clock", found[2].Text);
        var packages = found.Skip(3).Select(finding => finding.Remedy!.Split(' ')[2].TrimEnd(','));
        Assert.Equal(ThisHost.IsImage ? "" : "openssl opensc awscli", string.Join(' ', packages));
    }
}
