using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class UpdateRulesTests
{
    private static readonly HealthFacts Well = new(Healthy.Status, default);

    [Fact]
    public void Present_code_causes_no_finding() => Assert.Empty(Find(WithHsm(InstalledPrograms.Version)));

    [Fact]
    public void HSM_with_a_replaced_library_must_be_restarted()
    {
        var finding = Assert.Single(Find(WithHsm(InstalledPrograms.Version, "libssl.so.3", "libcrypto.so.3")));

        Assert.Equal("hsm-aaaaaaaaaaa still runs code that an update has replaced: libcrypto.so.3, libssl.so.3", finding.Text);
        Assert.Contains(" upgrade", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void HSM_of_an_older_version_has_only_the_finding_for_its_version() =>
        Assert.Contains("runs version 0.9.0", Assert.Single(Find(WithHsm("0.9.0", "strongroom-hsm"))).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData("supervisor", null, "supervisor")]
    [InlineData("etcd", "strongroom-etcd", "etcd")]
    [InlineData("launcher", "strongroom-servers@b", "strongroom-servers@b")]
    public void Other_processes_share_one_finding_that_upgrade_ends(string name, string? unit, string shown)
    {
        var finding = Assert.Single(Find(Well with { Outdated = [new("servers", ["libc.so.6"]), new(name, ["libc.so.6", "etcd"]) { Unit = unit }] }));

        Assert.EndsWith($"(etcd, libc.so.6): servers, {shown}", finding.Text, StringComparison.Ordinal);
        Assert.Matches("run:\n.* upgrade", finding.Remedy);
    }

    [Theory]
    [InlineData("d c b a", ": a, b, c, d")]
    [InlineData("e d c b a", ": a, b, c, d and others")]
    public void At_most_four_files_are_named(string files, string shown) =>
        Assert.EndsWith(shown, Assert.Single(Find(WithHsm(InstalledPrograms.Version, files.Split(' ')))).Text, StringComparison.Ordinal);

    private static HealthFacts WithHsm(string version, params string[] replaced) =>
        new(
            Healthy.Status with
            {
                Hsms =
                [
                    Healthy.Hsm with
                    {
                        Report = new() { Version = version, ReplacedFiles = replaced },
                    },
                ],
            },
            default
        );

    private static IEnumerable<Finding> Find(HealthFacts facts) => facts.Diagnose().OfKinds(FindingKind.OlderProgram);
}
