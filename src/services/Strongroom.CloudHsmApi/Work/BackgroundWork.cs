using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Work;

/// <summary>
/// Finishes what operations have started, and does what is due by the clock. The API's record lists the unfinished work, so after a crash the next process
/// continues it. Steps of the same cluster or backup run one after the other. Steps of different clusters or backups run at the same time.
/// </summary>
internal sealed class BackgroundWork(Troubles troubles, TimeProvider time, ILogger log) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _wake = new(0);
    private readonly ConcurrentDictionary<string, Task> _running = new(StringComparer.Ordinal);

    /// <summary>A step. The subject is the id of the cluster or backup that the step concerns, or a region.</summary>
    public readonly record struct Step(string Subject, Func<CancellationToken, Task> RunAsync);

    public void Wake() => _wake.Release();

    /// <summary>Works until it is stopped. The next process repeats steps that are interrupted.</summary>
    public async Task RunAsync(Func<IEnumerable<Step>> due, CancellationToken stop)
    {
        await Background.RepeatOrWakeAsync(Interval, time, _wake, () => BeginDueSteps(due, stop), stop);
        await Task.WhenAll(_running.Values);
    }

    /// <summary>Works until no step is due any more.</summary>
    public async Task SettleAsync(Func<IEnumerable<Step>> due, CancellationToken stop)
    {
        while (BeginDueSteps(due, stop))
        {
            await Task.WhenAll(_running.Values);
        }
    }

    public void Dispose() => _wake.Dispose();

    // Returns whether a step was started or is still running.
    private bool BeginDueSteps(Func<IEnumerable<Step>> due, CancellationToken stop)
    {
        var hasBegun = false;
        try
        {
            foreach (var step in due().Where(step => troubles.MayTry(step.Subject) && !_running.ContainsKey(step.Subject)))
            {
                var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _running[step.Subject] = done.Task;
                hasBegun = true;
                _ = Task.Run(() => RunStepAsync(step, done, stop), CancellationToken.None);
            }
        }
        catch (Exception error)
        {
            log.LookFailed(error.Message); // for example, strongroom.json can't be read; this is tried again
        }

        return hasBegun || !_running.IsEmpty;
    }

    private async Task RunStepAsync(Step step, TaskCompletionSource done, CancellationToken stop)
    {
        try
        {
            await step.RunAsync(stop);
            troubles.Forget(step.Subject);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
        catch (Exception error)
        {
            // Whatever the error is, the step is still in the record and is tried again.
            var cause = error is HsmRefusedException refusal ? refusal.Cause : error.Message;
            log.StepFailed(step.Subject, cause);
            troubles.Add(step.Subject, cause);
        }

        _running.TryRemove(step.Subject, out _);
        Wake();
        done.SetResult();
    }
}
