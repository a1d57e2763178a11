using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>
/// Runs as the servers' user, in a unit of its own. It starts the servers and the console for their <see cref="LaunchedProgram"/>, one for each connection.
/// The first line of a connection names the program, and the second has its variables. The program's output goes back. It is ended when the caller stops
/// sending.
/// </summary>
public sealed class ServersLauncher(Layout layout, ILogger log)
{
    // A program starts only after the one before it has ended, also if that one's caller was killed. Each task ends with the newest program of its name.
    private readonly Dictionary<string, Task> _newest = [];

    // Less than the supervisor waits for the caller.
    private static readonly TimeSpan StopWithin = SupervisedProcess.StopWithin - TimeSpan.FromSeconds(2),
        Interval = TimeSpan.FromMilliseconds(250);

    internal static string SocketOf(Layout layout) => new LaunchFiles(layout).LauncherSocket;

    /// <summary>Runs until it is stopped. It waits until the owner has shared the folder, also after DIR was replaced.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            TimeProvider.System,
            ServeAsync,
            failed => failed is IOException or SocketException or UnauthorizedAccessException,
            log.LaunchFailed,
            stop
        );

    private async Task ServeAsync(CancellationToken stop)
    {
        if (!SharedFolder.IsShared(layout.Servers))
        {
            return;
        }

        using var server = new UnixSocketServer(SocketOf(layout), backlog: 8);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var serving = server.ServeAsync(LaunchAsync, maxConnections: 8, failed => log.LaunchFailed(failed.Message), ending.Token);
        while (new LaunchFiles(layout).HasLauncherSocket && !serving.IsCompleted)
        {
            await Task.WhenAny(serving, Task.Delay(4 * Interval, CancellationToken.None));
        }

        await ending.CancelAsync();
        await serving;
    }

    private async Task LaunchAsync(Socket connection, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection);
        using var reader = new StreamReader(stream);
        var name = await reader.ReadLineAsync(stop);
        var variables = await reader.ReadLineAsync(stop);
        if (name is not (ServersProgram.Name or ConsoleProgram.Name) || variables is null)
        {
            return;
        }

        var (before, own) = (Task.CompletedTask, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_newest)
        {
            (before, _newest[name]) = (_newest.GetValueOrDefault(name, before), own.Task);
        }

        try
        {
            await before;
            await RunAsync(
                name,
                JsonSerializer.Deserialize(variables, ControlJson.Default.DictionaryStringString)!,
                stream,
                reader.ReadLineAsync(stop).AsTask()
            );
        }
        finally
        {
            own.SetResult();
        }
    }

    private async Task RunAsync(string part, Dictionary<string, string> variables, NetworkStream caller, Task unwanted)
    {
        string[] command = [InstalledPrograms.Strongroom, "serve", "--part", part, "--dir", layout.Root];

        var start = new ProcessStartInfo("/bin/sh", ["-c", """exec "$0" "$@" </dev/null 2>&1""", .. command]) { RedirectStandardOutput = true };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        using var process = ChildProcess.Start(start);
        using var handle = ProcessHandle.Open(process.Id);
        var (output, ended) = (CopyAsync(process.StandardOutput.BaseStream, caller), process.WaitForExitAsync(CancellationToken.None));
        if (await Task.WhenAny(ended, unwanted) != ended)
        {
            handle?.AskToEnd();
            await Task.WhenAny(ended, Task.Delay(StopWithin, CancellationToken.None));
            handle?.End();
        }

        await Task.WhenAll(ended, output);
        if (process.ExitCode > 128)
        {
            using var line = new MemoryStream(Encoding.ASCII.GetBytes($"the process of the {part} was ended by signal {process.ExitCode - 128}\n"));
            await CopyAsync(line, caller);
        }
    }

    // The program must be able to write after the caller has died.
    private static async Task CopyAsync(Stream output, NetworkStream caller)
    {
        try
        {
            await output.CopyToAsync(caller);
        }
        catch (IOException)
        {
            await output.CopyToAsync(Stream.Null);
        }
    }
}
