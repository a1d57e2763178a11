using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Servers.Trail.Delivering;

/// <summary>Runs steps of the background work for the trail, and remembers their failures. Thread-safe.</summary>
internal sealed class TrailJobs(ILogger log)
{
    // The last failure of each job that fails now.
    private readonly ConcurrentDictionary<string, ReportedFinding> _failures = [];

    public ReportedFinding[] Failures => [.. _failures.Values.OrderBy(failure => failure.Text, StringComparer.Ordinal)];

    public bool IsFailing(string job) => _failures.ContainsKey(job);

    public Task RepeatAsync(string job, TimeSpan interval, Func<CancellationToken, Task> step, CancellationToken stop) =>
        Background.RepeatAsync(interval, TimeProvider.System, cancel => TryAsync(job, step, cancel), stop);

    public async Task TryAsync(string job, Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        try
        {
            await step(cancel);
            _failures.TryRemove(job, out _);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The next start continues here.
        }
        catch (Exception failed)
            when (failed
                    is IOException
                        or UnauthorizedAccessException
                        or InvalidDataException
                        or RefusalException
                        or System.Text.Json.JsonException
                        or InvalidOperationException
                        or ArgumentException
                        or FormatException
            )
        {
            var failure = new ReportedFinding(FindingKind.TrailJobFailing.Code, job, $"{job} fails: {failed.Message}");
            if (_failures.GetValueOrDefault(job) != failure)
            {
                log.TrailJobFailed(job, failed.Message);
            }

            _failures[job] = failure;
        }
    }
}
