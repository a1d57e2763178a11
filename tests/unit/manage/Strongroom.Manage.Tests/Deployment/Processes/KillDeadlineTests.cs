using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class KillDeadlineTests
{
    [Theory]
    [InlineData(false, 0, 25)]
    [InlineData(true, 0, 10)]
    [InlineData(true, 8, 18)]
    [InlineData(true, 100, 25)]
    public void Only_a_silent_hsm_that_does_not_write_is_killed_early(bool isSilent, int writesUntil, int livesUntil)
    {
        var (clock, second) = (new TestClock(), 0);
        var deadline = new KillDeadline(isSilent, () => second <= writesUntil, clock);
        for (; second <= livesUntil; second++)
        {
            Assert.False(deadline.IsOver());
            clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.True(deadline.IsOver());
    }
}
