using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class FipsRulesTests
{
    [Theory]
    [InlineData(true, 1UL, null, "passes its self-tests")]
    [InlineData(true, null, null, "passes its self-tests")]
    [InlineData(true, 2UL, null, "still uses an earlier FIPS module")]
    [InlineData(false, 1UL, null, "does not use its FIPS module yet")]
    [InlineData(false, 2UL, "it is damaged", "would fail at its next start: it is damaged")]
    public void Hsm_needs_a_restart_when_it_does_not_run_the_module_that_works(bool hasProvider, ulong? mark, string? fault, string text)
    {
        var trial = new StartTrial(FipsModule: "fips.so", FipsFault: fault) { Mark = 1 };

        var finding = Assert.Single(Find(new FipsReport(true, hasProvider, true), mark, trial));

        Assert.Contains(text, finding.Text);
        Assert.Equal(text.Contains(" use", StringComparison.Ordinal), finding.Kind == FindingKind.HsmNeedsRestart);
        Assert.Equal(fault is not null, finding.Kind == FindingKind.FipsModuleFailing);
        if (finding.Kind != FindingKind.Passed)
        {
            var hsm = Healthy.Hsm;
            var restart = $"strongroom hsm restart --dir /nonexistent --cluster {hsm.Cluster} {hsm.Hsm}";
            Assert.Equal(hsm.Hsm, finding.Subject);
            Assert.Equal(fault is null ? restart : FipsTrial.HowToRepair(new("/nonexistent")), finding.Remedy);
        }
    }

    [Theory]
    [InlineData(true, false, false, "")]
    [InlineData(true, true, true, "")]
    [InlineData(true, true, false, "--require-fips-provider")]
    [InlineData(false, false, false, "--strict-fips")]
    [InlineData(false, true, false, "--strict-fips --require-fips-provider")]
    public void Lenient_cluster_is_told_which_settings_to_turn_on(bool isStrict, bool hasProvider, bool requiresProvider, string settings)
    {
        var findings = Find(new FipsReport(isStrict, hasProvider, requiresProvider), null, new StartTrial());

        Assert.Equal(settings, string.Join(' ', findings.Select(finding => finding.Remedy!.Split(' ')[^2])));
        Assert.All(findings, finding => Assert.Equal(Healthy.Hsm.Cluster, finding.Subject));
    }

    private static Finding[] Find(FipsReport fips, ulong? mark, StartTrial trial)
    {
        var report = new HsmReport
        {
            Module = new() { Fips = fips },
            FipsMark = mark,
        };
        var status = Healthy.Status with { Hsms = [Healthy.Hsm with { Report = report }] };
        return [.. FipsRules.Find(new HealthFacts(status, default) { Trials = new Dictionary<string, StartTrial> { [Healthy.Hsm.Hsm] = trial } })];
    }
}
