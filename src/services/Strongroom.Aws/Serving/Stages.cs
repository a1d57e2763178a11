namespace Strongroom.Aws.Serving;

/// <summary>
/// The code that handles a request does not fit into the processor's caches. So a busy server yields between the stages: decrypt,
/// authenticate, run, log, answer and send. The thread pool's queue then runs each stage for many requests in a row.
/// </summary>
public static class Stages
{
    /// <summary>Whether other work waits for a thread. If not, yielding would only delay the request.</summary>
    public static bool ShouldYield => ThreadPool.PendingWorkItemCount > 0;
}
