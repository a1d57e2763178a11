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
        Assert.Equal("hsm-a servers", string.Join(' ', findings.Select(finding => finding.Subject)));
    }

    [Fact]
    public void Findings_name_their_subject_and_its_numbers()
    {
        var module = new ModuleReport
        {
            Audit = new(9UL << 20, 10UL << 20, false, false),
            Users = 90,
            MaxUsers = 100,
            Approvals = new(3, 2, true, []),
        };

        var findings = CapacityRules.Find(
            Healthy.Status with
            {
                Hsms =
                [
                    Healthy.Hsm with
                    {
                        Hsm = "h",
                        Cluster = "c",
                        Report = new() { Module = module },
                    },
                ],
            }
        );

        Assert.Equal(
            [
                "h: the audit log of h has used 9 of 10 MiB",
                "c: c has 90 of at most 100 users",
                "c: only 2 admins of c can approve, and changes need 3. If one approval key is lost, nobody can make those changes",
            ],
            findings.Select(finding => $"{finding.Subject}: {finding.Text}")
        );
    }

    [Theory]
    [InlineData(true, false, "audit-log-skipping h")]
    [InlineData(true, true, "")]
    [InlineData(false, true, "")]
    public void Audit_log_gets_only_its_worst_finding(bool isSkipping, bool isRefusing, string expected) =>
        Assert.Equal(expected, Describe(new() { Audit = new(100, 100, isSkipping, isRefusing) }));

    [Fact]
    public void Single_admin_is_enough_without_a_quorum() => Assert.Equal("", Describe(new() { Approvals = new(1, 1, true, []) }));

    private static string Describe(ModuleReport module)
    {
        var hsm = Healthy.Hsm with
        {
            Hsm = "h",
            Report = new() { Module = module },
        };
        var findings = CapacityRules.Find(new DeploymentStatus("/d", 1, [hsm]));
        return string.Join(", ", findings.Select(finding => $"{finding.Kind.Code} {finding.Subject}"));
    }
}
