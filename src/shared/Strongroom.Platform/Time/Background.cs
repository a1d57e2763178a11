namespace Strongroom.Files;

/// <summary>
/// Runs work that a process repeats for as long as it lives. Loops that an event wakes, or that must keep a fixed rate, have their own code.
/// </summary>
public static class Background
{
    /// <summary>Runs a step at once, and repeats it after each pause, until it is stopped or throws.</summary>
    public static Task RepeatAsync(TimeSpan interval, TimeProvider time, Func<CancellationToken, Task> step, CancellationToken stop) =>
        RepeatAsync(interval, time, step, _ => false, _ => { }, stop);

    /// <summary>Runs a step after each pause, until it is stopped or throws.</summary>
    public static async Task RepeatAfterPauseAsync(TimeSpan interval, TimeProvider time, Func<CancellationToken, Task> step, CancellationToken stop)
    {
        await Task.Delay(interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RepeatAsync(interval, time, step, stop).ConfigureAwait(false);
    }

    /// <summary>Runs a step at once, and repeats it after each pause, until it is stopped. Being stopped is not an error.</summary>
    /// <param name="interval">The pause between two steps.</param>
    /// <param name="time">The clock for the pauses.</param>
    /// <param name="step">The work.</param>
    /// <param name="isExpected">Which exceptions the loop survives. Any other exception ends it.</param>
    /// <param name="report">Receives the message of each expected exception.</param>
    /// <param name="stop">Stops the loop, and is passed to the step.</param>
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

            await Task.Delay(interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
