using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Strongroom.Aws.Serving;

/// <summary>Runs a server's background loops, so that none ends unnoticed. A loop that throws is logged, reported and started again.</summary>
public sealed class WatchedLoops(ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    // Longer than the interval of any loop, so that a loop that fails in each round is reported without a gap.
    private static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, (long When, string Cause)> _failures = new();

    /// <summary>Describes a loop that has failed recently. Null if there is none.</summary>
    public string? Trouble =>
        _failures.Where(loop => time.GetElapsedTime(loop.Value.When) < ReportedFor).Select(loop => $"{loop.Key} failed: {loop.Value.Cause}").FirstOrDefault();

    /// <summary>Returns when all loops have returned or are stopped. Never throws.</summary>
    public Task RunAsync(CancellationToken stop, params (string Name, Func<CancellationToken, Task> Run)[] loops) =>
        Task.WhenAll(loops.Select(loop => RunAsync(loop.Name, loop.Run, stop)));

    private async Task RunAsync(string name, Func<CancellationToken, Task> run, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await run(stop);
                return;
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                // The stop also closes connections and stores, so it can cause any exception.
                return;
            }
            catch (Exception failed)
            {
                // Whatever ends one loop, the others continue.
                log.LoopFailed(failed, name, Pause.TotalSeconds);
                _failures[name] = (time.GetTimestamp(), failed.Message);
            }

            await Task.Delay(Pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
