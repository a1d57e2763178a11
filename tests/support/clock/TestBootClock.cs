namespace Strongroom.Tests;

/// <summary>The boot clock of a <see cref="TestClock"/>. A new id means that the machine was restarted.</summary>
internal sealed class TestBootClock(Func<TimeSpan> elapsed) : Files.BootClock
{
    private long _offsetTicks = TimeSpan.FromDays(3).Ticks;

    public Guid Id { get; set; } = Guid.NewGuid();

    /// <summary>Setting this moves no other clock.</summary>
    public TimeSpan Uptime
    {
        get => elapsed() + TimeSpan.FromTicks(Volatile.Read(ref _offsetTicks));
        set => Volatile.Write(ref _offsetTicks, (value - elapsed()).Ticks);
    }

    public override Guid BootId => Id;

    public override TimeSpan Now => Uptime;
}
