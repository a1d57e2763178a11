namespace Strongroom.Deployment.Disk;

/// <summary>The locks for this machine's parts of jobs. Each method returns null if another process has the lock.</summary>
internal static class JobLock
{
    /// <summary>Claims a job for the command that waits for it, or for the servers. Null if it is claimed.</summary>
    public static IDisposable? TryClaim(Layout layout, string cluster, string job) => FileLock.TryTake(Path.Combine(layout.Root, $"job-{cluster}-{job}.lock"));

    /// <summary>Lets only one job's part run on this machine at a time.</summary>
    /// <remarks>Release the lock before waiting for another machine, or two jobs would block each other.</remarks>
    public static IDisposable? TryLockExecution(Layout layout) => FileLock.TryTake(Path.Combine(layout.Root, "jobs.lock"));
}
