using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class BackOffTests
{
    [Fact]
    public void First_restart_is_immediate_and_later_delays_grow_up_to_a_limit()
    {
        var backOff = new BackOff();
        var waits = Enumerable.Range(0, 12).Select(_ => backOff.NextPauseAfter(TimeSpan.FromSeconds(1)).TotalSeconds).ToArray();

        Assert.Equal([0, 0.5, 1, 2, 4, 8, 16, 30, 30, 30, 30, 30], waits);
    }

    [Fact]
    public void A_program_that_ran_for_long_is_restarted_without_delay()
    {
        var backOff = new BackOff();
        for (var i = 0; i < 5; i++)
        {
            backOff.NextPauseAfter(TimeSpan.Zero);
        }

        Assert.Equal(TimeSpan.Zero, backOff.NextPauseAfter(BackOff.Healthy));
        Assert.Equal(BackOff.First, backOff.NextPauseAfter(TimeSpan.Zero));
    }
}
