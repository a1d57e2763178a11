namespace Strongroom.Store.Commits;

/// <summary>
/// The callers that wait for a step of one thread, such as a read of the store. One step answers all callers that asked before it
/// started. Callers that ask during a step wait for the next one.
/// </summary>
internal sealed class SharedRequests
{
    // Completes at the end of the next step. Null while nobody waits for one.
    private TaskCompletionSource? _next;

    /// <summary>Completes at the end of the next step, or fails with its error.</summary>
    /// <exception cref="StoreStoppedException">The store has stopped.</exception>
    public async Task AskAsync(SemaphoreSlim wake, Task<StoreException> stopped)
    {
        var newRequest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var step = (Interlocked.CompareExchange(ref _next, newRequest, null) ?? newRequest).Task;
        if (step == newRequest.Task && !stopped.IsCompleted)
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

    /// <summary>Starts a step if somebody has asked for one. The caller must complete the result.</summary>
    public TaskCompletionSource? TryBegin() => Interlocked.Exchange(ref _next, null);
}
