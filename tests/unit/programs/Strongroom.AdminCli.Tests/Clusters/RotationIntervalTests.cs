using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class RotationIntervalTests
{
    [Theory]
    [InlineData("", false, null)]
    [InlineData("--every never", true, null)]
    [InlineData("--every 1", true, 1)]
    [InlineData("--every 3650", true, 3650)]
    public void Interval_is_a_number_of_days_or_never(string option, bool isGiven, int? expected)
    {
        Assert.Equal(isGiven, RotationInterval.TryRead(RealCommands.Root.Parse($"cluster key rotate {option}"), out var days));
        Assert.Equal(expected, days);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("3651")]
    [InlineData("30d")]
    public void Other_interval_is_refused(string value) =>
        Assert.Throws<RefusalException>(() => RotationInterval.TryRead(RealCommands.Root.Parse($"cluster key rotate --every {value}"), out _));
}
