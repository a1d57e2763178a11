namespace Strongroom.Deployment.Disk;

/// <summary>Decides who does this machine's part of a job: a command that waits for it, or else the servers.</summary>
internal static class JobLock
{
    /// <returns>Null if another process has the lock.</returns>
    public static FileStream? TryTake(Layout layout)
    {
        var path = Path.Combine(layout.Root, "jobs.lock");
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    }
}
