using Strongroom.Files;

namespace Strongroom.Kms.Tests;

/// <summary>The wall clock, moved by as much as a test wants.</summary>
internal sealed class TestClock : TimeProvider
{
    private long? _timestamp;
    private TimeSpan _passed;

    public TestClock() => Boot = new BootOf(this);

    /// <summary>Increasing this value simulates that time passes.</summary>
    public TimeSpan Ahead
    {
        get;
        set
        {
            _passed += value > field ? value - field : TimeSpan.Zero;
            field = value;
        }
    }

    /// <summary>Somebody has set the wall clock, and no time has passed.</summary>
    public TimeSpan Wrong { get; set; }

    public BootClock Boot { get; }

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Ahead + Wrong;

    public override long GetTimestamp() => _timestamp ?? base.GetTimestamp();

    /// <summary>From now on no time passes between two timestamps, however slow the machine is.</summary>
    public void StandStill() => _timestamp = base.GetTimestamp();

    private sealed class BootOf(TestClock clock) : BootClock
    {
        public override TimeSpan Now => base.Now + clock._passed;
    }
}
