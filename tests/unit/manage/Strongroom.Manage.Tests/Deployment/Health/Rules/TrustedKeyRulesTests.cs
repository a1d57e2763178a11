using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class TrustedKeyRulesTests
{
    [Fact]
    public void Each_key_is_named_once_for_its_cluster()
    {
        var findings = TrustedKeyRules.Find(Found.With(Reporting("c", "0x2"), Reporting("c", "0x2", "0x1"), Reporting("k", "0x3")));

        Assert.Equal("c: 0x1, 0x2; k: 0x3", string.Join("; ", findings.Select(finding => $"{finding.Subject}: {finding.Text.Split(": ")[^1]}")));
    }

    private static HsmStatus Reporting(string cluster, params string[] keys) =>
        Found.Hsm with
        {
            Cluster = cluster,
            Report = new() { Module = new() { OlderTrustedKeys = keys } },
        };
}
