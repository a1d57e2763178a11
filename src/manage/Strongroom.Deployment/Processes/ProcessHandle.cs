using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// A running process, which any other process may have started. The handle (pidfd_open(2)) never refers to a later process with the same id. Linux before 5.3
/// and some sandboxes have no such handles. There, the process is recognised by its id and the time of its start.
/// </summary>
internal sealed partial class ProcessHandle : SafeHandleMinusOneIsInvalid
{
    private const int Terminate = 15;
    private const int Kill = 9;
    private const int Continue = 18;
    private const int NoSuchFile = 2;
    private const int NoSuchProcess = 3;
    private const int InvalidArgument = 22;
    private const short Readable = 1; // POLLIN: the process has ended

    // The C library has functions for these system calls only since version 2.36.
    private const nint PidfdSendSignal = 424;
    private const nint PidfdOpen = 434;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly string? _started;

    private ProcessHandle(int id, nint descriptor, string? started = null)
        : base(ownsHandle: true)
    {
        Id = id;
        _started = started;
        SetHandle(descriptor);
    }

    public int Id { get; }

    /// <summary>The program and its arguments.</summary>
    public string[] CommandLine => ProcFiles.ReadCommandLine(Id).Split('\0');

    public bool HasEnded
    {
        get
        {
            // Without a pidfd, the process has ended if its id no longer has the same start time.
            var request = new Poll { Descriptor = (int)handle, Events = Readable };
            return IsInvalid ? ProcFiles.ReadStart(Id) != _started : poll(ref request, 1, 0) > 0;
        }
    }

    /// <summary>Opens the process with this id. Null if there is none.</summary>
    public static ProcessHandle? Open(int pid)
    {
        var descriptor = pid > 0 ? syscall(PidfdOpen, pid, 0, 0, 0) : -1;
        if (descriptor >= 0)
        {
            return new(pid, descriptor);
        }

        // These two errors mean that the id belongs to a thread. Other errors can mean that the kernel lacks pidfds.
        // The start time then identifies the process.
        var isThread = Marshal.GetLastPInvokeError() is NoSuchFile or InvalidArgument;
        return !isThread && ProcFiles.ReadStart(pid) is { } started ? new(pid, descriptor: -1, started) : null;
    }

    /// <summary>The process that listens on a Unix socket; null if none does.</summary>
    public static ProcessHandle? FindListeningOn(string socket)
    {
        using var connection = UnixSocketClient.TryConnect(socket);
        if (connection is null)
        {
            return null;
        }

        try
        {
            var process = Open(UnixUser.ReadPeer(connection).Pid);

            // A closed connection means that the listener has ended, so the id may now belong to another process.
            if (process is not null && connection.Poll(0, SelectMode.SelectRead))
            {
                process.Dispose();
                return null;
            }

            return process;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Finds a process by its command line; null if there is none. A systemd sandbox hides the command lines
    /// of HSMs, so use <see cref="FindListeningOn"/> for them.</summary>
    /// <param name="program">The file name of the program.</param>
    /// <param name="arguments">Arguments that directly follow each other in the command line.</param>
    public static ProcessHandle? FindByCommandLine(string program, IEnumerable<string> arguments)
    {
        var argumentText = '\0' + string.Concat(arguments.Select(argument => argument + '\0'));
        foreach (var pid in ProcFiles.ListProcesses())
        {
            if (pid != Environment.ProcessId && IsWanted(pid) && Open(pid) is { } process)
            {
                // Read the command line again. Now that the process is open, another process can't get its id any more.
                if (IsWanted(pid))
                {
                    return process;
                }

                process.Dispose();
            }
        }

        return null;

        bool IsWanted(int pid)
        {
            // An emulator, as on Apple's processors, can put itself before the program.
            var line = ProcFiles.ReadCommandLine(pid);
            return line.Contains(argumentText, StringComparison.Ordinal)
                && line.Split('\0').Select(word => Path.GetFileName(word)).FirstOrDefault(name => !IsEmulator(name)) == program;
        }
    }

    /// <summary>Sends SIGTERM.</summary>
    public void AskToEnd() => SendSignal(Terminate);

    /// <summary>Sends SIGKILL.</summary>
    public void End() => SendSignal(Kill);

    /// <summary>Sends SIGCONT. A process that was stopped with SIGSTOP can't handle SIGTERM before that.</summary>
    public void Resume() => SendSignal(Continue);

    /// <summary>Waits until the process has ended. Returns false if the wait is cancelled first.</summary>
    public async Task<bool> WaitAsync(TimeProvider time, CancellationToken cancel)
    {
        var poll = new PollTimer(TimeSpan.MaxValue, time) { Interval = Interval };
        while (!HasEnded)
        {
            if (cancel.IsCancellationRequested)
            {
                return false;
            }

            await poll.PauseAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return true;
    }

    /// <summary>Reaps an ended child that was started before this process called exec. .NET does not know such a
    /// child, so it would stay a zombie.</summary>
    public void Reap()
    {
        const int NoHang = 1;
        _ = waitpid(Id, 0, NoHang);
    }

    protected override bool ReleaseHandle() => close((int)handle) == 0;

    private static bool IsEmulator(string name) =>
        name == "rosetta" || name.StartsWith("qemu-", StringComparison.Ordinal) || name.EndsWith("-binfmt-P", StringComparison.Ordinal);

    private void SendSignal(int signal)
    {
        // IsInvalid means that there is no pidfd. The id of an ended process may then belong to another process.
        if (IsInvalid && HasEnded)
        {
            return;
        }

        var result = IsInvalid ? kill(Id, signal) : syscall(PidfdSendSignal, handle, signal, 0, 0);
        var error = Marshal.GetLastPInvokeError();
        if (result != 0 && error != NoSuchProcess)
        {
            throw new UnauthorizedAccessException(
                $"Cannot signal process {Id}: {Marshal.GetPInvokeErrorMessage(error)}. Run the command as the deployment's user, or as root."
            );
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int pid, int signal);

    [LibraryImport("libc")]
    private static partial int poll(ref Poll descriptors, nuint count, int milliseconds);

    [LibraryImport("libc")]
    private static partial int waitpid(int pid, nint status, int options);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);

    [StructLayout(LayoutKind.Sequential)]
    private struct Poll
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }
}
