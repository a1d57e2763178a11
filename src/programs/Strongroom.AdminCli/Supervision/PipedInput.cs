using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// Lets several runs of <c>strongroom-hsm</c> read the same passphrase or shares from standard input. A new HSM needs them when it is created, and again
/// when it has started. The kernel keeps the input in a pipe and copies it (splice(2), tee(2)), so it is never in this process's memory or on a disk.
/// Only one thread may use this class.
/// </summary>
internal static partial class PipedInput
{
    private const int StandardInput = 0;
    private const int CloseOnExec = 0x80000; // O_CLOEXEC
    private const int DoNotWait = 2; // SPLICE_F_NONBLOCK
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int SetPipeSize = 1031; // F_SETPIPE_SZ
    private const nuint CountUnread = 0x541B; // FIONREAD
    private const int Interrupted = 4; // EINTR

    // A pipe of this size has 256 buffers. Each splice moves at most one page, which needs up to two of them.
    private const int PipeBytes = 1 << 20;
    private const int PageBytes = 4096;
    private const int MaxBuffers = 256;

    private static bool _isHeld;

    /// <summary>The most bytes that a run of <see cref="PeekAsync"/> has read since the last call of <see cref="Skip"/>.</summary>
    public static int Peeked { get; private set; }

    /// <summary>The bytes that the last run of <see cref="PeekAsync"/> has read, and those that it has left.</summary>
    public static (int Read, int Left) LastPeek { get; private set; }

    /// <summary>Runs a program on a copy of standard input, so that the next program finds the same lines. The first call waits for the end of the input.</summary>
    public static async Task<T> PeekAsync<T>(Func<Task<T>> run)
    {
        if (!Console.IsInputRedirected)
        {
            return await run();
        }

        Hold();
        var (held, all) = (Check(Control(StandardInput, DuplicateCloseOnExec, 0)), Unread());
        Fill(copy => _ = Tee(held, copy, PipeBytes, DoNotWait));
        try
        {
            return await run();
        }
        finally
        {
            LastPeek = (all - Unread(), Unread());
            Peeked = Math.Max(Peeked, LastPeek.Read);
            MakeStandardInput(held);
        }
    }

    /// <summary>Discards input that programs have read, so that it does not answer a later question.</summary>
    public static void Skip(int bytes)
    {
        if (bytes > 0)
        {
            using var nowhere = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write);
            _ = Splice(StandardInput, 0, (int)nowhere.DangerousGetHandle(), 0, (nuint)bytes, DoNotWait);
        }

        (Peeked, LastPeek) = (0, default);
    }

    // Moves the input into a pipe of this process, because tee(2) copies only what has already arrived.
    private static void Hold()
    {
        if (_isHeld)
        {
            return;
        }

        _isHeld = true;
        Fill(pipe =>
        {
            for (var buffers = 0; buffers < MaxBuffers; buffers += 2)
            {
                var moved = Splice(StandardInput, 0, pipe, 0, PageBytes, 0);
                if (moved == 0 || (moved < 0 && Marshal.GetLastPInvokeError() != Interrupted))
                {
                    return;
                }
            }
        });
    }

    // Replaces standard input by a new pipe, which ends after what `write` has written.
    private static unsafe void Fill(Action<int> write)
    {
        var ends = stackalloc int[2];
        Check(CreatePipe(ends, CloseOnExec));
        Check(Control(ends[1], SetPipeSize, PipeBytes));
        write(ends[1]);
        _ = Close(ends[1]);
        MakeStandardInput(ends[0]);
    }

    private static void MakeStandardInput(int descriptor)
    {
        Check(Duplicate(descriptor, StandardInput));
        _ = Close(descriptor);
    }

    private static int Unread()
    {
        Check(Count(StandardInput, CountUnread, out var bytes));
        return bytes;
    }

    private static int Check(int result) => result >= 0 ? result : throw new IOException($"Cannot read standard input: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    private static unsafe partial int CreatePipe(int* ends, int flags);

    [LibraryImport("libc", EntryPoint = "splice", SetLastError = true)]
    private static partial nint Splice(int from, nint fromOffset, int to, nint toOffset, nuint length, uint flags);

    [LibraryImport("libc", EntryPoint = "tee")]
    private static partial nint Tee(int from, int to, nuint length, uint flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Count(int descriptor, nuint request, out int bytes);

    [LibraryImport("libc", EntryPoint = "dup2", SetLastError = true)]
    private static partial int Duplicate(int descriptor, int to);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
