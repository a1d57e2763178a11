using Strongroom.Files;

namespace Strongroom.ServiceHost.Development;

/// <summary>The KMS's clock in development mode. Timers, signatures and the HSMs keep the machine's time.</summary>
internal sealed class MovableClock : TimeProvider
{
    // Written by one request at a time, and read by all. It has the size of a pointer, so a read is never torn.
    public TimeSpan Ahead { get; set; }

    /// <summary>The sum of all steps. A reset keeps it, because a boot clock never goes back.</summary>
    public TimeSpan Skipped { get; set; }

    /// <summary>Makes the skipped time count as time that has passed, so that waiting periods end.</summary>
    public BootClock Boot => new Following(this);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

    private sealed class Following(MovableClock clock) : BootClock
    {
        public override Guid BootId => Guid.Empty;

        public override TimeSpan Now => TimeProvider.System.GetUtcNow() + clock.Skipped - DateTimeOffset.UnixEpoch;
    }
}
