namespace Strongroom.Aws.Serving;

/// <summary>
/// The code that handles a request does not fit into the processor's caches. So a busy server yields between the stages: decrypt,
/// authenticate, run, log, answer and send. The thread pool's queue then runs each stage for many requests in a row.
/// </summary>
public static class Stages
{
    private const int MaxAssumedQueueLength = 16;

    // Counting the waiting work takes a lock for each thread of the pool. So after it has seen a long queue, a thread skips the next counts.
    [ThreadStatic]
    private static long _assumedQueueLength;

    /// <summary>Whether other work probably waits for a thread. If not, yielding would only delay the request.</summary>
    public static bool ShouldYield
    {
        get
        {
            if (--_assumedQueueLength <= 0)
            {
                _assumedQueueLength = Math.Min(ThreadPool.PendingWorkItemCount, MaxAssumedQueueLength);
            }

            return _assumedQueueLength > 0;
        }
    }
}
