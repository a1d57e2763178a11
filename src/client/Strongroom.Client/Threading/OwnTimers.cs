namespace Strongroom.Client.Threading;

/// <summary>Timers that fire on <see cref="OwnThreads"/>. The timers of .NET need the thread pool.</summary>
internal sealed class OwnTimers : TimeProvider
{
    private const long Never = long.MaxValue;

    // Guards itself, the two fields below and the times of all timers, and wakes the watching thread. Nearly all timers are disposed long
    // before they are due, so they are not sorted.
    private readonly HashSet<OwnTimer> _running = [];
    private bool _hasFiringThread;

    // All times are from Environment.TickCount64.
    private long _nextDue = Never;

    public static OwnTimers Shared { get; } = new();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new OwnTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private void FireTimersUntilNoneLeft()
    {
        lock (_running)
        {
            while (_running.Count > 0)
            {
                var now = Environment.TickCount64;
                _nextDue = Never;
                foreach (var timer in _running)
                {
                    _nextDue = Math.Min(_nextDue, timer.FireIfDue(now));
                }

                var millisecondsToNext = _running.Count == 0 ? 0 : (int)Math.Min(_nextDue - now, int.MaxValue);
                Monitor.Wait(_running, millisecondsToNext);
            }

            _hasFiringThread = false;
            _nextDue = Never;
        }
    }

    private void Add(OwnTimer timer, long due)
    {
        _running.Add(timer);
        if (!_hasFiringThread)
        {
            _hasFiringThread = true;
            OwnThreads.Queue(_ => FireTimersUntilNoneLeft(), state: null);
        }
        else if (due < _nextDue)
        {
            _nextDue = due;
            Monitor.Pulse(_running);
        }
    }

    private sealed class OwnTimer(OwnTimers timers, TimerCallback callback, object? state) : ITimer
    {
        private long _due;
        private long _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (timers._running)
            {
                if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                {
                    timers._running.Remove(this);
                    return !_isDisposed;
                }

                _due = Environment.TickCount64 + (long)dueTime.TotalMilliseconds;
                _period = (long)period.TotalMilliseconds;
                timers.Add(this, _due);
                return true;
            }
        }

        /// <summary>Queues the callback if the timer is due. Returns the next due time, or Never.</summary>
        public long FireIfDue(long now)
        {
            if (_due <= now)
            {
                OwnThreads.Queue(callback.Invoke, state);
                _due = _period > 0 ? now + _period : Never;
                if (_period <= 0)
                {
                    timers._running.Remove(this);
                }
            }

            return _due;
        }

        public void Dispose()
        {
            lock (timers._running)
            {
                _isDisposed = true;
                timers._running.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
