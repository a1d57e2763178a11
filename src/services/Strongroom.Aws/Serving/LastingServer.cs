using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>Runs a server whose settings are in a file. Starts it when the file says what to serve, and restarts it when the file changes.</summary>
public static class LastingServer
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // HSMs that are just starting answer within a second, so the first failures are not logged.
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(4));
    private static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(5);

    /// <summary>Runs until it is cancelled. Failures do not end it.</summary>
    /// <param name="serve">Serves until the settings change, then returns true. Returns false if there is nothing to serve.</param>
    /// <param name="state">Receives the server's state, for other threads.</param>
    public static Task RunAsync(string what, Func<CancellationToken, Task<bool>> serve, ILogger log, CancellationToken stop, ServingState? state = null)
    {
        var retry = FirstPause;
        return Background.RepeatAtOwnPaceAsync(TimeProvider.System, ServeOnceAsync, stop);

        // Returns how long to wait before the next attempt.
        async Task<TimeSpan> ServeOnceAsync(CancellationToken cancel)
        {
            try
            {
                var hasServed = await serve(cancel);
                retry = FirstPause;
                if (hasServed)
                {
                    return TimeSpan.Zero;
                }

                state?.SetIdle();
                return Interval;
            }
            catch (Exception failed) when (failed is not OperationCanceledException || !cancel.IsCancellationRequested)
            {
                state?.SetFailed(failed.Message);
                var pause = retry.Length;
                if (retry.IsLongest)
                {
                    log.CannotServe(what, failed.Message, pause.TotalSeconds);
                }

                retry = retry.Next;
                return pause;
            }
        }
    }

    /// <summary>Serves until the settings change, that is, until <paramref name="isSame"/> returns false.</summary>
    /// <param name="application">Must not be started yet.</param>
    /// <param name="what">Name and address of the server, for the log.</param>
    public static async Task ServeAsync(
        WebApplication application,
        string what,
        Func<bool> isSame,
        ILogger log,
        CancellationToken stop,
        ServingState? state = null
    )
    {
        await application.StartAsync(stop);
        try
        {
            await WatchAsync(what, isSame, log, state, stop);
        }
        finally
        {
            using var deadline = new CancellationTokenSource(StopWithin);
            await application.StopAsync(deadline.Token);
        }
    }

    /// <summary>Reports that a server has started, and waits until its settings change.</summary>
    public static async Task WatchAsync(string what, Func<bool> isSame, ILogger log, ServingState? state, CancellationToken stop)
    {
        state?.SetServing(what);
        log.Serves(what);
        while (isSame())
        {
            await Background.PauseAsync(Interval, TimeProvider.System, stop);
        }
    }
}
