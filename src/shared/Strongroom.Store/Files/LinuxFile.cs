using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Store.Files;

/// <summary>Linux system calls that .NET does not offer.</summary>
internal static unsafe partial class LinuxFile
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const int EmptyPath = 0x1000; // AT_EMPTY_PATH
    private const uint BasicStatus = 0x7ff; // STATX_BASIC_STATS
    private const int NoSuchFile = 2; // ENOENT

    /// <summary>Returns the file that is at a path now, or null if there is none.</summary>
    public static FileStamp? Stat(string path)
    {
        var buffer = stackalloc byte[256];
        if (statx(CurrentDirectory, path, 0, BasicStatus, buffer) == 0)
        {
            return ParseStatx(buffer);
        }
        var error = Marshal.GetLastPInvokeError();
        return error == NoSuchFile ? null : throw new IOException($"{path}: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    public static FileStamp Stat(SafeFileHandle file)
    {
        var buffer = stackalloc byte[256];
        return statx((int)file.DangerousGetHandle(), "", EmptyPath, BasicStatus, buffer) == 0
            ? ParseStatx(buffer)
            : throw new IOException($"statx: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Lets only the file's owner read and write it, or both users of a shared folder.</summary>
    public static void MakePrivate(SafeFileHandle file, string path)
    {
        var mode = Strongroom.Files.SharedFolder.ModeOf(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (fchmod((int)file.DangerousGetHandle(), (uint)mode) != 0)
        {
            throw new IOException($"{path}: fchmod: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    // The offsets in struct statx(2) are the same on all architectures.
    private static FileStamp ParseStatx(byte* status) =>
        new(
            new FileIdentity(*(uint*)(status + 136), *(uint*)(status + 140), Inode: *(ulong*)(status + 32)),
            Size: *(long*)(status + 40),
            ModifiedSeconds: *(long*)(status + 112),
            ModifiedNanoseconds: *(uint*)(status + 120)
        );

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, byte* status);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchmod(int file, uint mode);
}
