using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>Checks whether a disk has free space, and reserves space. An exceeded quota counts as a full disk.</summary>
public static unsafe partial class DiskRoom
{
    private const int KeepSize = 1; // FALLOC_FL_KEEP_SIZE
    private const int NoRoom = 28; // ENOSPC
    private const int QuotaUsedUp = 122; // EDQUOT
    private const int Interrupted = 4; // EINTR
    private const uint OwnerOnly = 0x180; // 0600
    private const long ProbeBytes = 1 << 20;

    // O_TMPFILE | O_RDWR | O_CLOEXEC. O_TMPFILE includes O_DIRECTORY, which is a different bit on ARM (fcntl.h).
    private static readonly int UnnamedFile = (RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x404000 : 0x410000) | 0x2 | 0x80000;

    // Looked up in the same way as in DiskSync, so that a test can replace it.
    private static readonly delegate* unmanaged<int, int, long, long, int> Allocate = (delegate* unmanaged<int, int, long, long, int>)
        NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "fallocate");

    /// <summary>Whether an error number (errno) means that the disk is full or the quota is exceeded.</summary>
    public static bool IsMissing(int error) => error is NoRoom or QuotaUsedUp;

    /// <summary>Whether a write failed because the disk is full or the quota is exceeded.</summary>
    public static bool IsMissing(IOException failed) => IsMissing(failed.HResult);

    /// <summary>Reserves space for later writes, if the file system can. The file's size does not change.</summary>
    /// <remarks>.NET's own option <c>preallocationSize</c> does not report an exceeded quota.</remarks>
    /// <exception cref="IOException">There is not enough space.</exception>
    public static void SetAside(SafeFileHandle file, string path, long bytes)
    {
        var error = TryAllocate(file, bytes);
        if (IsMissing(error))
        {
            throw new IOException($"{path}: {Marshal.GetPInvokeErrorMessage(error)}", error);
        }
    }

    /// <summary>Whether a disk has no space for another MiB.</summary>
    /// <remarks>Tries to reserve that much for a temporary file, because the free block count ignores quotas.</remarks>
    /// <exception cref="IOException">The disk can't be checked.</exception>
    public static bool IsFull(string directory)
    {
        using var file = open(directory, UnnamedFile, OwnerOnly);
        if (!file.IsInvalid)
        {
            return IsMissing(TryAllocate(file, ProbeBytes));
        }

        return IsMissing(Marshal.GetLastPInvokeError()) || new DriveInfo(directory).AvailableFreeSpace < ProbeBytes;
    }

    // Calls fallocate, and repeats the call if a signal interrupts it. Returns 0 or the errno.
    private static int TryAllocate(SafeFileHandle file, long bytes)
    {
        int error;
        do
        {
            Marshal.SetLastSystemError(0);
            var result = Allocate((int)file.DangerousGetHandle(), KeepSize, 0, bytes);
            error = result == 0 ? 0 : Marshal.GetLastSystemError();
        } while (error == Interrupted);

        return error;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags, uint mode);
}
