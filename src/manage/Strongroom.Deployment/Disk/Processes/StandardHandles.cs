using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Opens the files that become the standard streams of a program.</summary>
internal static partial class StandardHandles
{
    private const int WriteCreateAppend = 0x1 | 0x40 | 0x400 | 0x80000; // O_WRONLY, O_CREAT, O_APPEND, O_CLOEXEC
    private const uint ModeBeforeUmask = 0b110_110_110;

    public static SafeFileHandle OpenNull() => File.OpenNullHandle();

    /// <summary>Returns /dev/null if the log can't be opened, so that the program still runs.</summary>
    /// <remarks><see cref="FileMode.Append"/> does not set O_APPEND. A program would then continue at its old offset when its log is emptied.</remarks>
    public static SafeFileHandle OpenLog(string path) =>
        open(path, WriteCreateAppend, ModeBeforeUmask) is int descriptor and >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : OpenNull();

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags, uint mode);
}
