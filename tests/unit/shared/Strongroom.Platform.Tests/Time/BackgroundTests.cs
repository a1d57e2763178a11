namespace Strongroom.Platform.Tests.Time;

public sealed class BackgroundTests
{
    [Fact]
    public async Task Loop_reports_expected_failures_and_continues_until_it_is_stopped()
    {
        using var stop = new CancellationTokenSource();
        var (steps, reported) = (0, new List<string>());
        await Background.RepeatAsync(TimeSpan.Zero, TimeProvider.System, StepAsync, error => error is IOException, reported.Add, stop.Token);
        Assert.Equal(["step 1", "step 2"], reported);

        async Task StepAsync(CancellationToken cancel)
        {
            if (++steps < 3)
            {
                throw new IOException($"step {steps}");
            }

            await stop.CancelAsync();
            cancel.ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public Task Loop_ends_with_an_unexpected_failure() =>
        Assert.ThrowsAsync<InvalidOperationException>(() =>
            Background.RepeatAsync(
                TimeSpan.Zero,
                TimeProvider.System,
                _ => throw new InvalidOperationException(),
                error => error is IOException,
                message => Assert.Fail(message),
                TestContext.Current.CancellationToken
            )
        );

    [Fact]
    public void Retry_pause_doubles_up_to_its_limit()
    {
        var first = new RetryPause(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3));
        RetryPause[] pauses = [first, first.Next, first.Next.Next, first.Next.Next.Next];
        Assert.Equal([(1, false), (2, false), (3, true), (3, true)], pauses.Select(pause => (pause.Length.Seconds, pause.IsLongest)));
    }

    [Theory]
    [InlineData(1000, 3, 997)]
    [InlineData(1000, 998, 1002)]
    [InlineData(250, 1100, 150)]
    [InlineData(60_000, 1700, 60_300)]
    [InlineData(0, 17, 0)]
    [InlineData(-1, 17, -1)]
    public void Pause_ends_at_the_nearest_moment_at_which_other_loops_wake(int interval, long now, int pause) =>
        Assert.Equal(TimeSpan.FromMilliseconds(pause), Background.Align(TimeSpan.FromMilliseconds(interval), now));

    [Fact]
    public async Task Step_chooses_the_next_pause()
    {
        using var stop = new CancellationTokenSource();
        var (clock, steps) = (new TestClock(), 0);
        var loop = Background.RepeatAtOwnPaceAsync(clock, _ => Task.FromResult(TimeSpan.FromSeconds(++steps)), stop.Token);
        clock.Advance(await clock.NextWaitAsync());
        Assert.Equal(TimeSpan.FromSeconds(2), await clock.NextWaitAsync());
        await stop.CancelAsync();
        await loop;
    }

    [Fact]
    public async Task Step_runs_after_the_pause_or_when_the_loop_is_woken()
    {
        using var stop = new CancellationTokenSource();
        using var wake = new SemaphoreSlim(0);
        var (clock, steps) = (new TestClock(), 0);
        var loop = Background.RepeatOrWakeAsync(TimeSpan.FromHours(1), clock, wake, () => steps++, stop.Token);
        clock.Advance(await clock.NextWaitAsync());
        await clock.NextWaitAsync();
        wake.Release();
        await clock.NextWaitAsync();
        await stop.CancelAsync();
        await loop;
        Assert.Equal(3, steps);
    }
}
