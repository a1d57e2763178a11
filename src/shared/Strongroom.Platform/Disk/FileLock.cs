namespace Strongroom.Files;

/// <summary>A lock with which only one process at a time can change a file. So two commands can't overwrite each other's changes.</summary>
public static class FileLock
{
    private const int WouldBlock = 11; // EWOULDBLOCK of flock, which .NET reports as the HResult

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>Waits up to 30 seconds for the lock. Disposing the result releases the lock, and so does the end of the process.</summary>
    /// <param name="path">a separate file for the lock, which is not deleted</param>
    /// <exception cref="IOException">The lock can't be acquired.</exception>
    public static IDisposable Take(string path) => WhenUnlocked(() => new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));

    /// <summary>Takes the lock, or returns null if it is taken. Disposing the result deletes its file.</summary>
    /// <param name="path">a separate file for the lock</param>
    /// <param name="waits">whether to wait for up to 30 seconds</param>
    public static IDisposable? TryTake(string path, bool waits = false)
    {
        try
        {
            return waits ? WhenUnlocked(Open) : Open();
        }
        catch (IOException failed) when (failed.HResult == WouldBlock)
        {
            return null;
        }

        FileStream Open() => new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
    }

    /// <summary>Calls a function that opens a file, and repeats it for up to 30 seconds while the file is locked. In .NET, even a read takes a lock.</summary>
    /// <exception cref="IOException">The file is still locked, or the function has failed for another reason.</exception>
    public static T WhenUnlocked<T>(Func<T> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        var waited = TimeSpan.Zero;
        while (true)
        {
            try
            {
                return open();
            }
            catch (IOException failed) when (failed.HResult == WouldBlock && waited < MaxWait)
            {
                Thread.Sleep(50);
                waited += TimeSpan.FromMilliseconds(50);
            }
        }
    }
}
