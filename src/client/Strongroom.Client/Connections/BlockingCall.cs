namespace Strongroom.Client.Connections;

/// <summary>
/// A call that blocks the caller's thread until the reply arrives. The synchronous members of .NET's cryptographic types need this. If many
/// threads of the pool block at the same time, no thread is left for queued work. Therefore the caller's own thread sends such a request,
/// and the thread that reads the reply completes it.
/// </summary>
internal static class BlockingCall
{
    // True while this thread sends the request. Only a new connection may need other threads.
    [ThreadStatic]
    private static bool _isBeginning;

    /// <summary>Whether the request that this thread is sending belongs to a blocking call.</summary>
    public static bool IsBeginning => _isBeginning;

    /// <summary>Starts a call and waits until it ends.</summary>
    public static T Run<T>(Func<Task<T>> call)
    {
        Task<T> task;
        _isBeginning = true;
        try
        {
            task = call();
        }
        finally
        {
            _isBeginning = false;
        }

        return task.GetAwaiter().GetResult();
    }
}
