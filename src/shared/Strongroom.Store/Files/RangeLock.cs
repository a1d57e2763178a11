using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Store.Files;

/// <summary>
/// A lock on one byte of an open file (fcntl(2) F_OFD_SETLK). The lock belongs to the open file, not to the process. So it ends when the
/// file is closed, and closing another descriptor of the same file does not release it. Waiting threads sleep in the kernel.
/// </summary>
internal static unsafe partial class RangeLock
{
    private const int OfdSetLock = 37;
    private const int OfdSetLockWait = 38;
    private const short ReadLock = 0;
    private const short WriteLock = 1;
    private const short Unlock = 2;
    private const int Interrupted = 4; // EINTR
    private const int TryAgain = 11; // EAGAIN
    private const int AccessDenied = 13; // EACCES: POSIX allows it instead of EAGAIN

    public static bool TryTake(SafeFileHandle file, long offset) => TrySetLock(file, OfdSetLock, WriteLock, offset);

    /// <summary>Blocks until the lock is acquired.</summary>
    public static void Take(SafeFileHandle file, long offset)
    {
        while (!TrySetLock(file, OfdSetLockWait, WriteLock, offset)) { } // repeats if a signal interrupts the wait
    }

    /// <summary>Acquires a shared lock. If this file has an exclusive lock, it becomes a shared one.</summary>
    public static bool TryShare(SafeFileHandle file, long offset) => TrySetLock(file, OfdSetLock, ReadLock, offset);

    public static void Release(SafeFileHandle file, long offset) => TrySetLock(file, OfdSetLock, Unlock, offset);

    // Returns false if another open file has the lock, or if a signal has interrupted the wait.
    private static bool TrySetLock(SafeFileHandle file, int command, short type, long offset)
    {
        var request = new LockRequest
        {
            Type = type,
            Start = offset,
            Length = 1,
        };
        if (fcntl((int)file.DangerousGetHandle(), command, &request) == 0)
        {
            return true;
        }
        var error = Marshal.GetLastPInvokeError();
        return error is TryAgain or AccessDenied or Interrupted ? false : throw new IOException($"fcntl: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    // struct flock of 64-bit Linux.
    [StructLayout(LayoutKind.Sequential)]
    private struct LockRequest
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int Process;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int file, int command, LockRequest* request);
}
