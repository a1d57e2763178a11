namespace Strongroom.Files;

/// <summary>Repeats work for as long as a process lives. Loops that need a fixed rate have their own code.</summary>
public static class Background
{
    private static readonly long Started = Environment.TickCount64;

    /// <summary>
    /// Waits between two steps of a loop. With the system's clock, all loops wake together, because waking up costs an
    /// idle process more than the steps do. The pause changes by at most half the interval, and at most half a second.
    /// </summary>
    public static Task PauseAsync(TimeSpan interval, TimeProvider time, CancellationToken stop) =>
        Task.Delay(time == TimeProvider.System ? Align(interval, Environment.TickCount64 - Started) : interval, time, stop);

    /// <summary>Runs a step at once, and repeats it after each pause, until it is stopped or throws.</summary>
    public static Task RepeatAsync(TimeSpan interval, TimeProvider time, Func<CancellationToken, Task> step, CancellationToken stop) =>
        RepeatAsync(interval, time, step, _ => false, _ => { }, stop);

    /// <summary>Runs a step after each pause, until it is stopped or throws.</summary>
    public static async Task RepeatAfterPauseAsync(TimeSpan interval, TimeProvider time, Func<CancellationToken, Task> step, CancellationToken stop)
    {
        await PauseAsync(interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RepeatAsync(interval, time, step, stop).ConfigureAwait(false);
    }

    /// <summary>Runs a step at once, and repeats it after each pause, until it is stopped. Being stopped is not an error.</summary>
    /// <param name="isExpected">Which exceptions the loop survives. Any other exception ends it.</param>
    /// <param name="report">Receives the message of each expected exception.</param>
    public static async Task RepeatAsync(
        TimeSpan interval,
        TimeProvider time,
        Func<CancellationToken, Task> step,
        Predicate<Exception> isExpected,
        Action<string> report,
        CancellationToken stop
    )
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await step(stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (isExpected(error))
            {
                report(error.Message);
            }

            await PauseAsync(interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Repeats a step that returns the length of the next pause, until it is stopped or throws.</summary>
    public static async Task RepeatAtOwnPaceAsync(TimeProvider time, Func<CancellationToken, Task<TimeSpan>> step, CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                var pause = await step(stop).ConfigureAwait(false);
                await PauseAsync(pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Being stopped is not an error.
        }
    }

    /// <summary>Runs a step at once, and repeats it after each pause, until it is stopped or throws. Releasing the semaphore ends a pause early.</summary>
    public static async Task RepeatOrWakeAsync(TimeSpan interval, TimeProvider time, SemaphoreSlim wake, Action step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            step();
            using var pauseEnded = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var woken = wake.WaitAsync(pauseEnded.Token);
            await Task.WhenAny(woken, Task.Delay(interval, time, pauseEnded.Token)).ConfigureAwait(false);
            await pauseEnded.CancelAsync().ConfigureAwait(false);

            // Until the cancelled wait has ended, it could still take a release that is meant for the next pause.
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Adjusts a pause so that it ends on a grid. The grid's spacing is the pause's length, but at most one second.
    internal static TimeSpan Align(TimeSpan interval, long nowMs)
    {
        var pause = (long)interval.TotalMilliseconds;
        var grid = Math.Min(pause, 1000);
        if (grid <= 0)
        {
            return interval;
        }

        var roundedEnd = (nowMs + pause + (grid / 2)) / grid * grid;
        return TimeSpan.FromMilliseconds(roundedEnd - nowMs);
    }
}
