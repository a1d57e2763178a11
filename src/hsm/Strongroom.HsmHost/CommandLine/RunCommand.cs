using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.Hardening;
using Strongroom.HsmHost.Lifecycle;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm run: serves until it is told to stop, its parent process ends, or it fails.</summary>
internal static class RunCommand
{
    private const int FailedExitCode = 3;

    // After a failure, the control socket stays open for this time, so that a status request can still get the cause.
    private static readonly TimeSpan LingerAfterFailure = TimeSpan.FromSeconds(5);

    // After a zeroization, a clean stop overwrites the keys in memory. But a running step must not keep the process alive.
    private static readonly TimeSpan TimeToSendReply = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CleanStopWithin = TimeSpan.FromSeconds(2);

    public static async Task<int> RunAsync(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var (exitCode, restart) = await ServeAsync(state, arguments);
        if (restart?.Pipe is null)
        {
            return exitCode;
        }

        string[] switches = arguments.Has("--exit-with-parent") ? ["--exit-with-parent"] : [];
        var failure = restart.ExecNextProgram(["run", "--state", state, .. switches]); // Returns only if execve fails.
        throw new StartRefusedException(failure);
    }

    private static async Task<(int ExitCode, RestartSteps? Restart)> ServeAsync(string folder, Arguments arguments)
    {
        FreedMemory.Overwrite();

        // Empty the pipe before any file is opened. The HSM's user could replace a file by a link to the pipe in /proc/self/fd.
        using var received = ReceiveKey(arguments);
        using var loggers = LoggerFactory.Create(ConfigureLogging);
        var logger = loggers.CreateLogger("Strongroom.Life");
        using var state = StateDirectory.Open(folder);
        var handedKey = received?.KeepOnlyFor(state.Hsm);
        MemoryLock.IsOptional = arguments.Has("--development") && state.Hsm.RootOfTrust == RootOfTrustKind.File;
        if (!Zeroization.HasBegun(state.Path))
        {
            state.Hsm.Fips?.Load();
        }

        using var starting = new CancellationTokenSource();
        var stopCause = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => StopBySignal(signal, "SIGTERM"));
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => StopBySignal(signal, "SIGINT"));
        if (arguments.Has("--exit-with-parent"))
        {
            _ = Task.Run(() => WatchParent(Stop));
        }

        var hsm = new HsmLifecycle(state, loggers, TimeProvider.System) { Handed = handedKey };
        await using (hsm)
        {
            await using var control = ControlListener.Start(state.ControlSocket, hsm, loggers.CreateLogger("Strongroom.Control"));
            try
            {
                await hsm.StartAsync(starting.Token);
            }
            catch (NotNowException)
            {
                // The HSM has failed. HsmLifecycle has logged the cause and can still report it.
            }
            catch (OperationCanceledException) when (starting.IsCancellationRequested)
            {
                // The process was told to stop while it waited for the store.
            }

            var firstEvent = await Task.WhenAny(stopCause.Task, hsm.Failed, hsm.Restarts.Planned);
            if (firstEvent == hsm.Failed)
            {
                // A failed HSM stays for a while, so that it can still report its cause, or be zeroized.
                Task stoppedOrZeroized = Task.WhenAny(stopCause.Task, hsm.Zeroizing.Zeroized);
                await stoppedOrZeroized.WaitAsync(LingerAfterFailure).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (hsm.Zeroizing.IsZeroizing)
                {
                    await hsm.Zeroizing.Zeroized;
                    await Task.Delay(TimeToSendReply); // Lets the reply reach the caller.
                    _ = ExitAfterAsync(CleanStopWithin); // In case a running step blocks the clean stop.
                }

                return (FailedExitCode, null);
            }

            var cause = stopCause.Task.IsCompleted ? await stopCause.Task : "it restarts into the installed program";
            Log.Stopping(logger, cause);
            await Task.Delay(hsm.Restarts.Planned.IsCompleted ? TimeToSendReply : TimeSpan.Zero);
        }

        var mustEnd = stopCause.Task.IsCompleted || hsm.Failed.IsCompleted;
        return (0, mustEnd ? null : hsm.Restarts);

        void StopBySignal(PosixSignalContext signal, string cause)
        {
            signal.Cancel = true; // The signal must not end the process. It ends by itself, after it has answered the running requests.
            Stop(cause);
        }

        void Stop(string cause)
        {
            stopCause.TrySetResult(cause);
            starting.Cancel();
        }
    }

    // Reads the root key that this HSM passed to itself through a pipe before a restart. Null after a normal start.
    private static HandedKey? ReceiveKey(Arguments arguments)
    {
        if (arguments.Find("--key-from") is not { } text)
        {
            return null;
        }

        InstalledProgram.RestoreName();
        return ushort.TryParse(text, out var descriptor) && File.Exists($"/proc/self/fd/{descriptor}")
            ? HandedKey.Receive(descriptor)
            : throw new UsageException("--key-from is only for an HSM that restarts itself");
    }

    private static async Task ExitAfterAsync(TimeSpan delay)
    {
        await Task.Delay(delay);
        Environment.Exit(FailedExitCode);
    }

    // The supervisor has the other end of standard input. The kernel closes it when the supervisor ends, for whatever reason.
    private static void WatchParent(Action<string> stop)
    {
        using var input = Console.OpenStandardInput();
        Span<byte> ignored = stackalloc byte[256];
        while (input.Read(ignored) > 0) { }

        stop("the parent process is gone");
    }

    // Writes one line for each event to standard error. The supervisor writes them to hsm.log and limits its size.
    private static void ConfigureLogging(ILoggingBuilder logging)
    {
        logging.SetMinimumLevel(LogLevel.Information);
        logging.AddFilter("Microsoft", LogLevel.Warning);
        logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.UseUtcTimestamp = true;
            console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
            console.ColorBehavior = LoggerColorBehavior.Disabled;
        });
        logging.Services.Configure<ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
    }
}
