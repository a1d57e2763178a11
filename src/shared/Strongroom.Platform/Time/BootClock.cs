using System.Globalization;
using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>A clock that nobody can change. It returns the time since this machine's boot, including sleep, and the id of the boot.</summary>
public partial class BootClock
{
    private const int ClockBoottime = 7;

    private readonly Guid _bootId = Guid.Parse(File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim(), CultureInfo.InvariantCulture);

    protected BootClock() { }

    /// <summary>The clock of this machine.</summary>
    public static BootClock System { get; } = new();

    /// <summary>Identifies this boot of this machine.</summary>
    public virtual Guid BootId => _bootId;

    /// <summary>The time since the boot (CLOCK_BOOTTIME).</summary>
    public virtual TimeSpan Now =>
        clock_gettime(ClockBoottime, out Timespec now) == 0
            ? new TimeSpan((now.Seconds * TimeSpan.TicksPerSecond) + (now.Nanoseconds / 100))
            : throw new PlatformNotSupportedException("CLOCK_BOOTTIME can't be read.");

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, out Timespec time);

    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
