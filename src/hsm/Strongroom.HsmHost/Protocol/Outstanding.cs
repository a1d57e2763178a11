using Strongroom.HsmHost.Connections;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Limits the requests of a connection that run outside its reading loop. A request counts as 1 unit, plus 1 for each 32 KiB of its frame
/// (<see cref="ConnectionLimits"/>). Only the reading loop takes units. Any thread can return them.
/// </summary>
internal sealed class Outstanding(ConnectionLimits limits)
{
    // Guards all fields below. It is held only for a few instructions.
    private readonly Lock _gate = new();
    private int _free = limits.RequestsInFlight;
    private TaskCompletionSource? _waiting;

    public int UnitsOf(long frameBytes) => 1 + (int)(frameBytes / limits.BytesPerRequest);

    public bool TryTake(int units)
    {
        lock (_gate)
        {
            if (_free < units)
            {
                return false;
            }

            _free -= units;
            return true;
        }
    }

    public void Release(int units)
    {
        TaskCompletionSource? waiting;
        lock (_gate)
        {
            _free += units;
            waiting = _waiting;
            _waiting = null;
        }

        waiting?.TrySetResult();
    }

    /// <summary>Completes at the next <see cref="Release"/>, or at once if no request is running.</summary>
    public Task WaitForReleaseAsync()
    {
        lock (_gate)
        {
            if (_free == limits.RequestsInFlight)
            {
                return Task.CompletedTask;
            }

            _waiting ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _waiting.Task;
        }
    }

    public async Task WaitUntilIdleAsync()
    {
        while (Volatile.Read(ref _free) != limits.RequestsInFlight)
        {
            await WaitForReleaseAsync();
        }
    }
}
