using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class UpgradeCheckTests
{
    [Fact]
    public void Upgrade_from_0_11_points_to_the_breaking_changes_and_says_that_no_client_was_seen() =>
        Assert.Collection(
            UpgradeCheck.FindSteps(new UpgradeFacts(new(0, 11, 0))),
            step => Assert.Contains("breaking changes", step, StringComparison.Ordinal),
            step => Assert.Contains("has seen no client", step, StringComparison.Ordinal)
        );

    [Theory]
    [InlineData(true, "restart-unsealed", false)]
    [InlineData(true, "other", true)]
    [InlineData(false, "other", false)]
    public void Shares_are_needed_only_if_the_cluster_forbids_the_hand_over(bool needsPerson, string setting, bool areNeeded)
    {
        var steps = UpgradeCheck.FindSteps(new(new(0, 12, 0)) { NeedsPerson = needsPerson, Settings = [setting] });

        Assert.Equal(areNeeded, steps is [var step] && step.Contains("shares ready", StringComparison.Ordinal));
    }
}
