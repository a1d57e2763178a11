namespace Strongroom.Store.Commits;

/// <summary>
/// The callers that wait for a step of one thread, such as a read of the store. One step answers all callers that asked before it
/// started. Callers that ask during a step wait for the next one.
/// </summary>
internal sealed class SharedRequests
{
    // Completes at the end of the next step. Null while nobody waits for one.
    private TaskCompletionSource? _nextStep;

    /// <summary>Completes at the end of the next step, or fails with its error.</summary>
    /// <exception cref="StoreStoppedException">The store has stopped.</exception>
    public async Task RequestStepAsync(SemaphoreSlim wake, Task<StoreException> stopped)
    {
        var newRequest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var earlierRequest = Interlocked.CompareExchange(ref _nextStep, newRequest, null);
        var step = (earlierRequest ?? newRequest).Task;
        if (earlierRequest is null && !stopped.IsCompleted)
        {
            wake.Release();
        }

        await Task.WhenAny(step, stopped);
        if (!step.IsCompleted)
        {
            throw new StoreStoppedException(await stopped);
        }

        await step;
    }

    /// <summary>Returns the source that the thread must complete after its step, or null if no caller waits.</summary>
    public TaskCompletionSource? TakeWaitingCallers() => Interlocked.Exchange(ref _nextStep, null);
}
