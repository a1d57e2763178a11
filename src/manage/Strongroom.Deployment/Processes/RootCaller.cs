using System.Diagnostics;
using System.IO.Pipes;

namespace Strongroom.Deployment.Processes;

/// <summary>The steps that a command can request from the process that root has started.</summary>
public enum RootRequest : byte
{
    StartService = (byte)'s',
    RestartServers = (byte)'v',
    RestartEtcd = (byte)'e',
}

/// <summary>
/// If root starts a command, the command runs as the deployment's owner in a second process. That process asks the first one for the few steps that only root can
/// take. Each request and each answer is one byte in a pipe.
/// </summary>
public static class RootCaller
{
    /// <summary>Gives the second process the pipes.</summary>
    public const string Variable = "STRONGROOM_ROOT_PIPES";

    // It is set once, at the start of the process.
    private static (PipeStream Requests, PipeStream Answers)? _pipes;

    /// <summary>Whether root waits for requests of this process.</summary>
    public static bool IsWaiting => _pipes is not null;

    /// <summary>Whether root starts the service when the command first needs a supervisor.</summary>
    public static bool StartsService { get; set; }

    /// <summary>Runs the second process, answers its requests until it ends, and returns its exit code.</summary>
    /// <param name="answer">Carries out a request, and returns whether that has succeeded.</param>
    public static async Task<int> RunAsync(ProcessStartInfo start, Func<RootRequest, Task<bool>> answer)
    {
        using var requests = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        using var answers = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        start.Environment[Variable] = $"{requests.GetClientHandleAsString()} {answers.GetClientHandleAsString()}";
        using var process = Process.Start(start)!;
        requests.DisposeLocalCopyOfClientHandle();
        answers.DisposeLocalCopyOfClientHandle();
        var ended = process.WaitForExitAsync();
        var request = new byte[1];
        while (true)
        {
            var reading = requests.ReadAsync(request).AsTask();
            if (await Task.WhenAny(reading, ended) != reading || await reading != 1)
            {
                break; // The process has ended, or has closed its pipe.
            }

            var isDone = await answer((RootRequest)request[0]);
            await answers.WriteAsync(new[] { Convert.ToByte(isDone) }).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ended;
        return process.ExitCode;
    }

    /// <exception cref="RefusalException">systemctl has failed.</exception>
    internal static async Task AskAsync(RootRequest request, CancellationToken cancel)
    {
        var (requests, answers) = _pipes!.Value;
        var answer = new byte[1];
        await requests.WriteAsync(new[] { (byte)request }, cancel);
        if (await answers.ReadAsync(answer, cancel) != 1 || answer[0] != 1)
        {
            throw new RefusalException("systemctl has failed; the lines above say why.", "Correct that, and repeat the command.");
        }
    }

    /// <param name="variable">The value of <see cref="Variable"/>.</param>
    public static void OpenPipes(string? variable) =>
        _pipes = variable?.Split(' ') is [var requests, var answers]
            ? (new AnonymousPipeClientStream(PipeDirection.Out, requests), new AnonymousPipeClientStream(PipeDirection.In, answers))
            : null;
}
