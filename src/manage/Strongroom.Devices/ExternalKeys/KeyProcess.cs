using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>Prepares the short-lived process in which a vendor's module runs.</summary>
internal static partial class KeyProcess
{
    private const int SetDumpable = 4; // PR_SET_DUMPABLE, prctl(2).
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC, fcntl(2).

    // The HSM ends this process earlier. This limit applies if the HSM has died.
    private const uint MaxSeconds = 50;

    /// <summary>Closes the process to debuggers, and discards all that modules print. Their debugging output can contain the PIN.</summary>
    /// <returns>The former standard output.</returns>
    public static FileStream Isolate()
    {
        _ = alarm(MaxSeconds); // SIGALRM ends the process if a module hangs.
        ThrowIfFailed(prctl(SetDumpable, 0, 0, 0, 0));
        var output = ThrowIfFailed(fcntl(1, DuplicateCloseOnExec, 3)); // Copies stdout to a descriptor from 3 up.
        using var nowhere = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        ThrowIfFailed(dup2(nowhere, 1));
        ThrowIfFailed(dup2(nowhere, 2));
        return new FileStream(new SafeFileHandle(output, ownsHandle: true), FileAccess.Write, bufferSize: 0);
    }

    /// <summary>Sets environment variables with setenv, because native code can't see those that .NET sets.</summary>
    /// <remarks>Call this before the process starts a thread.</remarks>
    public static void SetVariables(Dictionary<string, string> variables)
    {
        foreach (var (name, value) in variables)
        {
            if (name.StartsWith("LD_", StringComparison.Ordinal))
            {
                throw new RefusalException($"The variable {name} is not supported.", "Register the module's libraries with ldconfig.");
            }

            ThrowIfFailed(setenv(name, value, overwrite: 1));
        }
    }

    private static int ThrowIfFailed(int result) => result >= 0 ? result : throw new IOException(Marshal.GetLastPInvokeErrorMessage());

    [LibraryImport("libc")]
    private static partial uint alarm(uint seconds);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint a, nuint b, nuint c, nuint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int descriptor, int command, int argument);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int dup2(SafeFileHandle from, int to);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);
}
