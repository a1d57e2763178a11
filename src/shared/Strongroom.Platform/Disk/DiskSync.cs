using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>
/// Makes files and directories durable, and reports failures. Do not use <c>RandomAccess.FlushToDisk</c> or
/// <c>FileStream.Flush(true)</c> for this: callers tell a failed sync from other errors by <see cref="SyncFailedException"/>.
/// </summary>
public static unsafe partial class DiskSync
{
    private const int Interrupted = 4; // EINTR
    private const int NotSupported = 22; // EINVAL: a pipe or terminal, or a file system that can't sync its directories
    private const int ReadOnly = 0x80000; // O_RDONLY | O_CLOEXEC

    // Looked up in the whole program, like the linker does for SQLite's own calls. So a test can replace the function for both.
    private static readonly delegate* unmanaged<int, int> FdataSync = FindFunction("fdatasync");
    private static readonly delegate* unmanaged<int, int> FSync = FindFunction("fsync");

    /// <summary>Makes a file durable.</summary>
    /// <exception cref="SyncFailedException">The file is not durable.</exception>
    public static void File(SafeFileHandle file, string path) => ThrowIfFailed(CallSync(FSync, file), path);

    /// <summary>Makes a file's content durable. Skips its timestamps, which saves an inode write per commit.</summary>
    /// <exception cref="SyncFailedException">The content is not durable.</exception>
    public static void Data(SafeFileHandle file, string path) => ThrowIfFailed(CallSync(FdataSync, file), path);

    /// <summary>Makes a command's output durable if it is a file. Users can also name a pipe or a terminal, for which no fsync is possible.</summary>
    /// <exception cref="SyncFailedException">The file is not durable.</exception>
    public static void Output(SafeFileHandle file, string path)
    {
        var error = CallSync(FSync, file);
        if (error != NotSupported || OperatingSystem.IsWindows())
        {
            ThrowIfFailed(error, path);
        }
    }

    /// <summary>Makes the entries of a directory durable. Without this, a new or renamed file may be missing after a power loss (fsync(2)).</summary>
    /// <exception cref="IOException">The entries are not durable.</exception>
    public static void Directory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            ThrowIfFailed(WindowsSync.Directory(path), path);
            return;
        }

        using var directory = open(path, ReadOnly);
        if (directory.IsInvalid)
        {
            throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var error = CallSync(FSync, directory);
        if (error != NotSupported)
        {
            ThrowIfFailed(error, path);
        }
    }

    /// <summary>Makes the entry of a file in its directory durable.</summary>
    /// <exception cref="IOException">The entry is not durable.</exception>
    public static void DirectoryOf(string path) => Directory(Path.GetDirectoryName(Path.GetFullPath(path))!);

    /// <summary>Rewrites a file that another process has left, in place, and makes it durable.</summary>
    /// <remarks>After a failed fsync, the kernel may show data that is not on the disk. Only a rewrite fixes this.
    /// It needs no additional space on file systems that write in place.</remarks>
    /// <exception cref="IOException">A step failed. The content has not changed.</exception>
    public static void WriteAgain(string path)
    {
        using var file = System.IO.File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var buffer = new byte[1 << 20];
        long offset = 0;
        int read;
        while ((read = RandomAccess.Read(file, buffer, offset)) > 0)
        {
            RandomAccess.Write(file, buffer.AsSpan(0, read), offset);
            offset += read;
        }

        Data(file, path);
    }

    private static delegate* unmanaged<int, int> FindFunction(string name) =>
        OperatingSystem.IsWindows() ? null : (delegate* unmanaged<int, int>)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);

    // Calls fsync or fdatasync, and repeats the call if a signal interrupts it. Returns 0 or the errno.
    private static int CallSync(delegate* unmanaged<int, int> sync, SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsSync.File(file);
        }

        var hasReference = false;
        try
        {
            file.DangerousAddRef(ref hasReference);
            int error;
            do
            {
                Marshal.SetLastSystemError(0);
                var result = sync((int)file.DangerousGetHandle());
                error = result == 0 ? 0 : Marshal.GetLastSystemError();
            } while (error == Interrupted);
            return error;
        }
        finally
        {
            if (hasReference)
            {
                file.DangerousRelease();
            }
        }
    }

    private static void ThrowIfFailed(int error, string path)
    {
        if (error != 0)
        {
            throw new SyncFailedException(path, Marshal.GetPInvokeErrorMessage(error));
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);
}
