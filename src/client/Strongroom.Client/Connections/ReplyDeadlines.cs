using System.Collections.Concurrent;

namespace Strongroom.Client.Connections;

/// <summary>Fails the overdue calls of a connection with a <see cref="TimeoutException"/>. A timer for each call would slow all calls.</summary>
internal sealed class ReplyDeadlines : IDisposable
{
    // When a paused program continues, its timers fire before it has read the replies that arrived meanwhile.
    private const long GraceMilliseconds = 250;

    private readonly ConcurrentDictionary<ulong, PendingCall> _pending;
    private readonly ITimer _timer;

    // Guards the timer and writes to _nextCheckAt. All times are from Environment.TickCount64.
    private readonly object _lock = new();
    private long _nextCheckAt = long.MaxValue;

    public ReplyDeadlines(ConcurrentDictionary<ulong, PendingCall> pending, TimeProvider time)
    {
        _pending = pending;
        _timer = time.CreateTimer(_ => FailOverdueCalls(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public static long DueAfter(TimeSpan time) => time == Timeout.InfiniteTimeSpan ? long.MaxValue : Environment.TickCount64 + (long)time.TotalMilliseconds;

    /// <summary>Makes the timer fire by the time the call is due. The call must already be in _pending.</summary>
    public void Watch(PendingCall call)
    {
        if (call.DueAt >= Volatile.Read(ref _nextCheckAt))
        {
            return;
        }

        using (new FirmLock(_lock))
        {
            var due = Math.Min(call.DueAt, _nextCheckAt);
            _timer.Change(TimeSpan.FromMilliseconds(Math.Clamp(due - Environment.TickCount64, 1, int.MaxValue)), Timeout.InfiniteTimeSpan);
            Volatile.Write(ref _nextCheckAt, due);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void FailOverdueCalls()
    {
        lock (_lock)
        {
            // A call that begins now either sets the timer itself, or is found below.
            Interlocked.Exchange(ref _nextCheckAt, long.MaxValue);
            var now = Environment.TickCount64;
            foreach (var entry in _pending.ToArray())
            {
                var call = entry.Value;
                if (call.DueAt <= now && !call.IsLate)
                {
                    // Extend the deadline once. The reply may have arrived, and still wait to be read.
                    call.DueAt = now + GraceMilliseconds;
                    call.IsLate = true;
                }

                if (call.DueAt > now)
                {
                    Watch(call);
                }
                else if (_pending.TryRemove(entry))
                {
                    call.Fail(new TimeoutException());
                }
            }
        }
    }
}
