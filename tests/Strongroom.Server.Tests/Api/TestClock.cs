using Strongroom.Files;

namespace Strongroom.Server.Tests.Api;

/// <summary>A clock that the test sets. Elapsed time follows this clock, except for its jumps.</summary>
internal sealed class TestClock : TimeProvider
{
    private DateTimeOffset _passed = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private TimeSpan _ahead;

    public TestClock() => Boot = new BootOf(this);

    public DateTimeOffset Now
    {
        get => _passed + _ahead;
        set => _passed = value - _ahead;
    }

    public BootClock Boot { get; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Somebody sets the wall clock.</summary>
    public void Jump(TimeSpan ahead) => _ahead += ahead;

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => _passed.UtcTicks;

    private sealed class BootOf(TestClock clock) : BootClock
    {
        public override TimeSpan Now => clock._passed - DateTimeOffset.UnixEpoch;
    }
}
