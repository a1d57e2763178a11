namespace Strongroom.Client.Threading;

/// <summary>
/// A thread of the program that waits for the end of its call. Such a thread usually calls again as soon as it runs. So the connection
/// that wakes it holds a few requests back until then, and they share a write.
/// </summary>
internal sealed class BlockedCaller
{
    private static readonly object HasLeft = new();

    // Creating an event would cost more than the wait. A ManualResetEventSlim wakes its thread under a lock, on which that thread then blocks.
    [ThreadStatic]
    private static AutoResetEvent? _eventOfThread;

    // Threads of the pool wait for a task, because the pool then starts another thread. Other threads avoid the spinning of that wait.
    private readonly TaskCompletionSource? _poolSignal = Thread.CurrentThread.IsThreadPoolThread ? new() : null;
    private readonly AutoResetEvent _event = _eventOfThread ??= new(false);

    // The waker or HasLeft, whichever was written last. The second writer calls Awake.
    private object? _wakerOrHasLeft;

    public interface IWaker
    {
        void Waking();

        void Awake();
    }

    /// <summary>Told of each caller that this thread wakes.</summary>
    [field: ThreadStatic]
    public static IWaker? WakerOfThread { get; set; }

    /// <summary>Ends <see cref="Wait"/>. The connection that has read the reply delays sending until then.</summary>
    public void Wake()
    {
        var waker = WakerOfThread;
        waker?.Waking();
        var hasCallerLeft = Interlocked.Exchange(ref _wakerOrHasLeft, waker) == HasLeft;
        if (hasCallerLeft)
        {
            waker?.Awake(); // The caller was interrupted, so its Wait can no longer end the delay.
        }
        else if (_poolSignal is null)
        {
            _event.Set();
        }
        else
        {
            _poolSignal.SetResult();
        }
    }

    /// <summary>Blocks until <see cref="Wake"/>. May return early if the previous wait was interrupted.</summary>
    public void Wait()
    {
        try
        {
            if (_poolSignal is null)
            {
                _event.WaitOne();
            }
            else
            {
                _poolSignal.Task.Wait();
            }
        }
        finally
        {
            var waker = Interlocked.Exchange(ref _wakerOrHasLeft, HasLeft) as IWaker;
            waker?.Awake(); // The connection has delayed its requests while this thread woke up. It can send them now.
        }
    }
}
