namespace Strongroom.HsmHost.Connections;

/// <summary>
/// Limits the memory for long frames, in total and for each source address. The rest of a long frame is read only when there is quota for
/// the whole frame. The quota is returned when the reply has been sent. A short request with a long reply is answered when there is quota
/// for the reply. Short frames need no quota, so clients with long frames can't block them.
/// </summary>
internal sealed class FrameMemoryQuota(ConnectionLimits limits)
{
    // Guards all fields below. It is held only for a few instructions.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _bySource = [];
    private readonly LinkedList<(string Source, int Bytes, TaskCompletionSource Granted)> _waiting = [];
    private long _taken;

    /// <summary>
    /// Waits for quota. Returned quota is given to the waiting requests in the order of their arrival. If a request needs more than is
    /// available, a later and smaller request can go first.
    /// </summary>
    public async Task TakeAsync(string source, int bytes, CancellationToken cancel)
    {
        LinkedListNode<(string, int, TaskCompletionSource Granted)> waiter;
        lock (_lock)
        {
            if (TryTake(source, bytes))
            {
                return;
            }

            waiter = _waiting.AddLast((source, bytes, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)));
        }

        using var registration = cancel.Register(() => waiter.Value.Granted.TrySetCanceled(cancel));
        try
        {
            await waiter.Value.Granted.Task;
        }
        catch (OperationCanceledException)
        {
            lock (_lock)
            {
                waiter.List?.Remove(waiter); // Give may have removed it already.
            }

            throw;
        }
    }

    /// <summary>Releases quota, and grants it to each waiting request that now fits.</summary>
    public void Release(string source, int bytes)
    {
        lock (_lock)
        {
            SubtractUsage(source, bytes);
            var waiter = _waiting.First;
            while (waiter is not null)
            {
                var next = waiter.Next;
                if (TryTake(waiter.Value.Source, waiter.Value.Bytes))
                {
                    _waiting.Remove(waiter);
                    if (!waiter.Value.Granted.TrySetResult())
                    {
                        // The waiting request was cancelled in the meantime.
                        SubtractUsage(waiter.Value.Source, waiter.Value.Bytes);
                    }
                }

                waiter = next;
            }
        }
    }

    private void SubtractUsage(string source, int bytes)
    {
        _taken -= bytes;
        _bySource[source] -= bytes;
        if (_bySource[source] == 0)
        {
            _bySource.Remove(source);
        }
    }

    private bool TryTake(string source, int bytes)
    {
        var takenBySource = _bySource.GetValueOrDefault(source);
        if (_taken + bytes > limits.LongFrames || takenBySource + bytes > limits.LongFramesOfSource)
        {
            return false;
        }

        _taken += bytes;
        _bySource[source] = takenBySource + bytes;
        return true;
    }
}
