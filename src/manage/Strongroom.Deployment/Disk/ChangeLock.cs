namespace Strongroom.Deployment.Disk;

/// <summary>
/// Lets only one command at a time create, join, remove or delete HSMs of a deployment. Each of these takes several steps. Without this lock, two commands at
/// the same time could continue with the half-finished work of the other. The lock is also released when the process ends.
/// </summary>
public static class ChangeLock
{
    // A command may wait for a passphrase that a person types.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    /// <summary>Waits until no other command changes the deployment's HSMs.</summary>
    /// <param name="waits">Called once if another command has the lock.</param>
    /// <exception cref="RefusalException">Another command has had the lock for ten minutes.</exception>
    public static async Task<IDisposable> TakeAsync(Layout layout, TimeProvider time, CancellationToken cancel, Action? waits = null)
    {
        Directory.CreateDirectory(layout.Root);
        var poll = new PollTimer(MaxWait, time);
        while (true)
        {
            if (TryOpenExclusively(Path.Combine(layout.Root, "changes.lock")) is { } lockFile)
            {
                return lockFile;
            }

            waits?.Invoke();
            waits = null; // report only the first wait
            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"Another command has been changing the HSMs of {layout.Root} for {MaxWait.TotalMinutes:0} minutes. Wait until it has ended, or stop it. Then repeat this command."
                );
            }

            await poll.PauseAsync(cancel);
        }
    }

    internal static FileStream? TryOpenExclusively(string path)
    {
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
