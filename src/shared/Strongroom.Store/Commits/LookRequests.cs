namespace Strongroom.Store.Commits;

/// <summary>
/// The callers that wait until the committer has read the commits of other HSMs. One reading answers all callers that asked before it
/// started. Callers that ask during a reading wait for the next one.
/// </summary>
internal sealed class LookRequests
{
    // Set by any thread, cleared by the committer's thread.
    private int _isAsked;

    // Completes at the end of the next reading.
    private volatile TaskCompletionSource _next = New();

    /// <summary>Requests a reading. The caller must then wake the committer.</summary>
    /// <returns>Completes at the end of the reading, or fails with its error.</returns>
    public Task Ask()
    {
        var look = _next;
        Volatile.Write(ref _isAsked, 1);
        return look.Task;
    }

    /// <summary>Starts a reading if somebody requested one. The caller must complete the result.</summary>
    public TaskCompletionSource? TryBegin()
    {
        if (Interlocked.Exchange(ref _isAsked, 0) == 0)
        {
            return null;
        }
        var look = _next;
        _next = New();
        return look;
    }

    // The continuation observes the exception, in case nobody waits for this reading any more.
    private static TaskCompletionSource New()
    {
        var look = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = look.Task.ContinueWith(
            static failed => _ = failed.Exception,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        return look;
    }
}
