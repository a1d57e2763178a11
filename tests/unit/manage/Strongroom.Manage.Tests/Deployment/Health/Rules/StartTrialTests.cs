using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class StartTrialTests : EmptyDeployment
{
    [Fact]
    public async Task Each_hsm_gets_the_result_of_its_own_trial()
    {
        Deploy(First, Second);
        Put($"hsms/{HsmA}/hsm.json", "{}");
        Put($"hsms/{HsmB}/hsm.json", "{}");
        var report = Healthy.Hsm.Report with { Module = new() { Fips = new(true, true, true) } };
        var strict = Healthy.Hsm with { Hsm = HsmB, Report = report };

        var trials = await StartTrial.RunAsync(Layout, [Healthy.Hsm, strict], isUnattended: true, Cancel);

        Assert.Equal(new StartTrial(), trials[HsmA]);
        Assert.Contains("requires a FIPS provider", trials[HsmB].FipsFault);
    }

    [Fact]
    public void Advice_after_a_failed_trial_has_a_complete_command()
    {
        var hsm = Healthy.Hsm;

        Assert.EndsWith(
            $"set --dir {Layout.Root} --cluster {hsm.Cluster} --hsm {hsm.Hsm} --shares --external-key KEY",
            ExternalKeyTrial.HowToRepair(Layout, hsm)
        );
        Assert.EndsWith("--fips-module FILE --fips-config FILE", FipsTrial.HowToRepair(Layout));
    }

    [Theory]
    [InlineData(HsmRunState.Sealed)]
    [InlineData(HsmRunState.Starting)]
    public async Task External_key_is_not_tried_while_the_hsm_tries_it(HsmRunState state)
    {
        Deploy(First);
        Put($"hsms/{HsmA}/hsm.json", "{}");
        Put($"hsms/{HsmA}/root.json", """{"external":{"key":{"name":"unknown"}}}""");

        var trials = await StartTrial.RunAsync(Layout, [Healthy.Hsm with { State = state }], isUnattended: true, Cancel);

        Assert.Equal(new StartTrial(), trials[HsmA]);
    }
}
