using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace Strongroom.Tests;

/// <summary>
/// The clocks of a machine, which only the test moves. <see cref="FakeTimeProvider.Advance"/> moves all of them and fires the timers that are due.
/// </summary>
internal sealed class TestClock : FakeTimeProvider
{
    private readonly Channel<TimeSpan> _waits = Channel.CreateUnbounded<TimeSpan>();
    private long _jumpedTicks;

    // Both clocks read this one field, so that background work never sees only one of them moved.
    private long _suspendedTicks;

    public TestClock(DateTimeOffset? start = null)
        : base(start ?? new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero)) => Boot = new(() => Elapsed);

    public TestBootClock Boot { get; }

    /// <summary>The wall clock.</summary>
    public DateTimeOffset Now => GetUtcNow();

    private TimeSpan Elapsed => base.GetUtcNow().AddTicks(Volatile.Read(ref _suspendedTicks)) - Start;

    /// <summary>Sets the wall clock forward or back. No time passes.</summary>
    public void Jump(TimeSpan by) => Interlocked.Add(ref _jumpedTicks, by.Ticks);

    /// <summary>Lets time pass as on a suspended machine. No timer fires, so background work has not run yet.</summary>
    public void Suspend(TimeSpan time) => Interlocked.Add(ref _suspendedTicks, time.Ticks);

    /// <summary>Waits until the code under test starts its next timer, and returns the time after which that timer fires.</summary>
    public Task<TimeSpan> NextWaitAsync() => _waits.Reader.ReadAsync().AsTask().WaitAsync(Waiting.Limit);

    public override DateTimeOffset GetUtcNow() => (Start + Elapsed).AddTicks(Volatile.Read(ref _jumpedTicks));

    public override long GetTimestamp() => base.GetUtcNow().UtcTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        _waits.Writer.TryWrite(dueTime);
        return timer;
    }
}
