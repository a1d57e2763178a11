using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

public sealed class WatchedLoopsTests
{
    [Fact]
    public async Task Loop_that_throws_is_reported_and_started_again()
    {
        var (clock, starts) = (new TestClock(), 0);
        var loops = new WatchedLoops(NullLogger.Instance, clock);

        var running = loops.RunAsync(
            TestContext.Current.CancellationToken,
            ("counting", _ => ++starts == 1 ? throw new ArgumentException("too large") : Task.CompletedTask)
        );

        Assert.Equal((1, "counting failed: too large"), (starts, loops.Trouble));
        clock.Advance(TimeSpan.FromMinutes(3));
        await running;
        Assert.Equal((2, null), (starts, loops.Trouble));
    }

    [Fact]
    public async Task Loop_that_throws_during_the_stop_is_not_reported()
    {
        using var stop = new CancellationTokenSource();
        var (loops, work) = (new WatchedLoops(NullLogger.Instance, new TestClock()), new TaskCompletionSource());
        var running = loops.RunAsync(stop.Token, ("reading", _ => work.Task));

        await stop.CancelAsync();
        work.SetException(new ObjectDisposedException("store"));
        await running;

        Assert.Null(loops.Trouble);
    }
}
