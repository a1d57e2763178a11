using System.Runtime.InteropServices;

namespace Strongroom.Evidence.Gathering;

/// <summary>Asks the kernel whether a service such as chrony keeps this machine's clock synchronised (adjtimex(2)).</summary>
internal static partial class KernelClock
{
    private const int SizeOfTimex = 208;
    private const int TimeError = 5; // TIME_ERROR: the clock is not synchronised

    /// <summary>Returns null if the kernel refuses to answer, as in some containers.</summary>
    public static bool? IsSynchronised()
    {
        // All fields are zero. With the mode 0, the call only reads.
        var timex = new byte[SizeOfTimex];
        var state = adjtimex(ref timex[0]);
        return state >= 0 ? state != TimeError : null;
    }

    [LibraryImport("libc")]
    private static partial int adjtimex(ref byte timex);
}
