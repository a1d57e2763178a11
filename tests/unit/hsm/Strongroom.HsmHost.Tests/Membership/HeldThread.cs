using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Membership;

/// <summary>Stops one thread of another process while its other threads run, as a debugger does (ptrace(2)). Needs root.</summary>
internal sealed partial class HeldThread : IDisposable
{
    private const int Detach = 17;
    private const int Seize = 0x4206;
    private const int Interrupt = 0x4207;
    private const int AnyThread = 0x40000000; // __WALL

    // The system call in which a thread waits for another one, on x86-64; see proc(5).
    private const string Futex = "202 ";

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualResetEventSlim _release = new();
    private readonly Thread _debugger;

    private HeldThread(int thread)
    {
        // Only the thread that attached may detach.
        _debugger = new Thread(() => Hold(thread));
        _debugger.Start();
    }

    /// <summary>Stops the thread that has a name while it waits for work, so that it holds no lock.</summary>
    public static async Task<HeldThread> StopAsync(int process, string name)
    {
        var thread = HsmProcess.ThreadsOf(process, name).Single();
        while (true)
        {
            await Waiting.UntilAsync(IsWaiting);

            var held = new HeldThread(int.Parse(Path.GetFileName(thread), System.Globalization.CultureInfo.InvariantCulture));
            await held._stopped.Task;
            if (IsWaiting())
            {
                return held;
            }

            held.Dispose(); // work came just before the thread stopped
        }

        bool IsWaiting() => File.ReadAllText(Path.Combine(thread, "syscall")).StartsWith(Futex, StringComparison.Ordinal);
    }

    /// <summary>Lets the thread go on.</summary>
    public void Dispose()
    {
        _release.Set();
        _debugger.Join();
        _release.Dispose();
    }

    private void Hold(int thread)
    {
        if (ptrace(Seize, thread, 0, 0) != 0 || ptrace(Interrupt, thread, 0, 0) != 0 || waitpid(thread, out _, AnyThread) != thread)
        {
            _stopped.SetException(new InvalidOperationException($"thread {thread} can't be stopped: {Marshal.GetLastPInvokeErrorMessage()}"));
            return;
        }

        _stopped.SetResult();
        _release.Wait();
        _ = ptrace(Detach, thread, 0, 0);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial long ptrace(long request, int thread, nint address, nint data);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int waitpid(int thread, out int status, int options);
}
