namespace Strongroom.Client.Threading;

/// <summary>A lock that can be held across an await. <see cref="SemaphoreSlim"/> needs the thread pool to continue a wait.</summary>
internal sealed class Gate
{
    // Guards itself and _isHeld.
    private readonly Queue<TaskCompletionSource<bool>> _waiting = new();
    private volatile bool _isHeld;

    public bool IsHeld => _isHeld;

    public bool TryEnter()
    {
        lock (_waiting)
        {
            var wasFree = !_isHeld;
            _isHeld = true;
            return wasFree;
        }
    }

    public Task EnterAsync(CancellationToken cancel) => TryEnterAsync(Timeout.InfiniteTimeSpan, cancel);

    public async Task<bool> TryEnterAsync(TimeSpan within, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var entered = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_waiting)
        {
            if (TryEnter())
            {
                return true;
            }

            _waiting.Enqueue(entered);
        }

        using var timer = OwnThreads.Time.CreateTimer(_ => entered.TrySetResult(false), null, within, Timeout.InfiniteTimeSpan);
        using var cancelling = cancel.Register(() => entered.TrySetCanceled(cancel));
        return await entered.Task.InContext();
    }

    public void Leave()
    {
        lock (_waiting)
        {
            while (_waiting.TryDequeue(out var next))
            {
                if (next.TrySetResult(true))
                {
                    return; // The gate stays held, now by this waiter. Waiters that have given up are skipped.
                }
            }

            _isHeld = false;
        }
    }
}
