using Strongroom.Files;

namespace Strongroom.Hsm.Time;

/// <summary>The wall clock and the boot clock.</summary>
internal sealed class Clock(TimeProvider wall, BootClock boot)
{
    public DateTimeOffset Wall => wall.GetUtcNow();

    public Moment Now => new(boot.BootId, boot.Now, wall.GetUtcNow());
}
