namespace Strongroom.Deployment.Disk;

/// <summary>The locks for this machine's parts of jobs. Each method returns null if another process has the lock.</summary>
internal static class JobLock
{
    /// <summary>Locks a job against the other processes of this machine. Null if one of them has the lock.</summary>
    public static IDisposable? TryClaim(Layout layout, string cluster, string job) => FileLock.TryTake(Path.Combine(layout.Root, $"job-{cluster}-{job}.lock"));

    /// <summary>Takes the lock that lets this machine work on only one job at a time. Null if it is held.</summary>
    /// <remarks>Release the lock before waiting for another machine, or two jobs would block each other.</remarks>
    public static IDisposable? TryLockExecution(Layout layout) => FileLock.TryTake(Path.Combine(layout.Root, "jobs.lock"));
}
