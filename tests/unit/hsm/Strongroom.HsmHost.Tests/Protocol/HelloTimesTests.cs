using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class HelloTimesTests
{
    private static readonly TimeSpan Least = TimeSpan.FromMilliseconds(300);

    [Theory]
    [InlineData(10, 0, 300)]
    [InlineData(500, 9, 2000)]
    [InlineData(500, 10, 1000)]
    [InlineData(500, 20, 500)]
    [InlineData(500, 30, 300)]
    [InlineData(5000, 0, 4000)]
    public void Timeout_grows_after_a_slow_answer_and_shrinks_with_time(int took, int secondsAgo, int timeout)
    {
        var clock = new TestClock();
        var times = new HelloTimes(clock);
        clock.Advance(TimeSpan.FromHours(1));

        times.Record(TimeSpan.FromMilliseconds(took));
        times.Record(TimeSpan.FromMilliseconds(1));
        clock.Advance(TimeSpan.FromSeconds(secondsAgo));

        Assert.Equal(TimeSpan.FromMilliseconds(timeout), times.GetTimeout(Least));
    }
}
