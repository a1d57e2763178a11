using System.Globalization;
using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>A clock that nobody can change. It returns the time since this machine's boot, including sleep, and the id of the boot.</summary>
public unsafe class BootClock
{
    private const int ClockBoottime = 7;

    // Looked up in the same way as in DiskSync, so that a test can replace it.
    private static readonly delegate* unmanaged<int, Timespec*, int> ClockGetTime = (delegate* unmanaged<int, Timespec*, int>)
        NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "clock_gettime");

    private readonly Guid _bootId = Guid.Parse(File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim(), CultureInfo.InvariantCulture);

    protected BootClock() { }

    /// <summary>The clock of this machine.</summary>
    public static BootClock System { get; } = new();

    /// <summary>Identifies this boot of this machine.</summary>
    public virtual Guid BootId => _bootId;

    /// <summary>The time since the boot (CLOCK_BOOTTIME).</summary>
    public virtual TimeSpan Now
    {
        get
        {
            Timespec now;
            return ClockGetTime(ClockBoottime, &now) == 0
                ? new TimeSpan((now.Seconds * TimeSpan.TicksPerSecond) + (now.Nanoseconds / 100))
                : throw new PlatformNotSupportedException("CLOCK_BOOTTIME can't be read.");
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
