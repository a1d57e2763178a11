using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>Has the <see cref="ServersLauncher"/> run a program for as long as this process runs. So the supervisor starts, stops and logs it as its own child.</summary>
public static class LaunchedProgram
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    // The service's other variables may have secrets, such as those of the store for backups.
    private static readonly string[] PassedOn = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "SSL_CERT_", "OPENSSL_", "DOTNET_"];

    /// <summary>Copies the program's output until the program has ended.</summary>
    /// <param name="fips">The variable that names the FIPS provider.</param>
    /// <param name="stop">Ends the program.</param>
    /// <exception cref="RefusalException">The launcher does not run.</exception>
    public static async Task RunAsync(Layout layout, bool isConsole, KeyValuePair<string, string> fips, Stream output, CancellationToken stop)
    {
        var name = isConsole ? ConsoleProgram.Name : ServersProgram.Name;
        using var socket = await ConnectAsync(layout, stop);
        if (socket is null)
        {
            return;
        }

        var variables = ServersProgram
            .Program(layout)
            .Environment.Where(variable => Array.Exists(PassedOn, beginning => variable.Key.StartsWith(beginning, StringComparison.OrdinalIgnoreCase)))
            .Append(fips)
            .ToDictionary();

        using var stream = new NetworkStream(socket);

        await stream.WriteAsync(
            Encoding.UTF8.GetBytes($"{name}\n{JsonSerializer.Serialize(variables, ControlJson.Default.DictionaryStringString)}\n"),
            CancellationToken.None
        );
        await using (stop.Register(() => socket.Shutdown(SocketShutdown.Send)))
        {
            await CopyAsync(stream, output);
        }
    }

    /// <summary>Returns the command that starts the launcher's unit.</summary>
    internal static string StartCommand(Layout layout) =>
        $"systemctl start {(ServiceUnit.NameFor(layout.Root) ?? "strongroom").Replace("strongroom", "strongroom-servers", StringComparison.Ordinal)}";

    // The program must not stop because its log's disk is full.
    private static async Task CopyAsync(NetworkStream program, Stream output)
    {
        var piece = new byte[4096];
        int count;
        while ((count = await program.ReadAsync(piece)) > 0)
        {
            await output.WriteAsync(piece.AsMemory(0, count)).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Returns null if it is stopped first.
    private static async Task<Socket?> ConnectAsync(Layout layout, CancellationToken stop)
    {
        for (var poll = new PollTimer(AnswerWithin); !stop.IsCancellationRequested; await poll.PauseAsync(CancellationToken.None))
        {
            try
            {
                return await UnixSocketClient.ConnectAsync(ServersLauncher.SocketOf(layout), CancellationToken.None);
            }
            catch (SocketException)
            {
                // The launcher does not listen yet.
            }

            if (poll.IsOver)
            {
                throw new RefusalException($"The servers' unit does not run. As root, run: {StartCommand(layout)}");
            }
        }

        return null;
    }
}
