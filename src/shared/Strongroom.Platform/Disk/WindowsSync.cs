using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>The calls of <see cref="DiskSync"/> on Windows. Each returns 0 or the system's error number.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsSync
{
    private const int InvalidFunction = 1;
    private const int AccessDenied = 5;
    private const int NotSupported = 50;
    private const int DiskFile = 1; // FILE_TYPE_DISK
    private const int AddFile = 2; // FILE_ADD_FILE
    private const int BackupSemantics = 0x02000000; // needed to open a directory

    /// <summary>Flushes a file, but not a pipe or console. Returns 0 or the error number.</summary>
    public static int File(SafeFileHandle file)
    {
        var isPipeOrConsole = GetFileType(file) > DiskFile;
        return isPipeOrConsole || FlushFileBuffers(file) != 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    /// <summary>Flushes a directory. Returns 0 or the error number. Missing support or permission is not an error.</summary>
    public static int Directory(string path)
    {
        using var directory = CreateFileW(path, AddFile, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, BackupSemantics, 0);
        var error = directory.IsInvalid ? Marshal.GetLastPInvokeError() : File(directory);
        return error is InvalidFunction or AccessDenied or NotSupported ? 0 : error;
    }

    [LibraryImport("kernel32.dll")]
    private static partial int GetFileType(SafeFileHandle file);

    [LibraryImport("kernel32.dll", SetLastError = true)]
    private static partial int FlushFileBuffers(SafeFileHandle file);

    [LibraryImport("kernel32.dll", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFileW(string path, int access, FileShare share, nint security, FileMode mode, int flags, nint template);
}
