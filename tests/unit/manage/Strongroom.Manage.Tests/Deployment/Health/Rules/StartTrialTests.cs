using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class StartTrialTests : EmptyDeployment
{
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
