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

    /// <summary>Does not wait, and returns null if another has the lock. Disposing the result deletes the lock's file.</summary>
    public static IDisposable? TryTake(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
        }
        catch (IOException failed) when (failed.HResult == WouldBlock)
        {
            return null;
        }
    }

    /// <summary>Calls a function that opens a file, and repeats it for up to 30 seconds while the file is locked. In .NET, even a read takes a lock.</summary>
    /// <exception cref="IOException">The file is still locked, or the function has failed for another reason.</exception>
    public static T WhenUnlocked<T>(Func<T> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        for (var waited = TimeSpan.Zero; ; waited += TimeSpan.FromMilliseconds(50))
        {
            try
            {
                return open();
            }
            catch (IOException failed) when (failed.HResult == WouldBlock && waited < MaxWait)
            {
                Thread.Sleep(50);
            }
        }
    }
}
