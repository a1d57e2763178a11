using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>Has the <see cref="Launcher"/> run a program for as long as this process runs. So the supervisor starts, stops and logs it as its own child.</summary>
public static class LaunchedProgram
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ListWithin = TimeSpan.FromSeconds(2);

    /// <summary>Copies the program's output until the program has ended.</summary>
    /// <param name="fips">The variable that names the FIPS provider.</param>
    /// <param name="stop">Ends the program.</param>
    /// <exception cref="RefusalException">The launcher does not run.</exception>
    public static Task RunAsync(Layout layout, bool isConsole, KeyValuePair<string, string> fips, Stream output, CancellationToken stop) =>
        RunAsync(layout, LauncherUnit.OfServers(layout), isConsole ? ConsoleProgram.Name : ServersProgram.Name, () => [fips], output, stop);

    /// <summary>Returns the unit's processes that run replaced code. Empty if its launcher does not answer.</summary>
    internal static async Task<OutdatedProcess[]> FindOutdatedAsync(LauncherUnit unit, CancellationToken cancel)
    {
        var answer = await AskAsync(unit, Launcher.OutdatedQuestion, cancel);
        try
        {
            return answer is null ? [] : JsonSerializer.Deserialize(answer, ChildJson.Default.OutdatedProcessArray) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <summary>Whether the launcher lacks a change of its unit. Null if it does not answer.</summary>
    internal static async Task<bool?> HasUnitChangedAsync(LauncherUnit unit, CancellationToken cancel) =>
        await AskAsync(unit, Launcher.UnitQuestion, cancel) is [var answer] ? answer == 1 : null;

    /// <inheritdoc cref="Launcher.ApplyUnitRequest"/>
    internal static Task AskToApplyUnitAsync(LauncherUnit unit, CancellationToken cancel) => AskAsync(unit, Launcher.ApplyUnitRequest, cancel);

    /// <summary>Returns the variable that gives a program further arguments.</summary>
    internal static KeyValuePair<string, string> ToArgumentsVariable(string[] arguments) =>
        new(Launcher.ArgumentsVariable, JsonSerializer.Serialize(arguments, ControlJson.Default.StringArray));

    /// <param name="prepare">Called when the launcher has answered. Returns further variables.</param>
    /// <returns>Whether the launcher has reported the exit code 0.</returns>
    internal static async Task<bool> RunAsync(
        Layout layout,
        LauncherUnit unit,
        string name,
        Func<KeyValuePair<string, string>[]> prepare,
        Stream output,
        CancellationToken stop
    )
    {
        using var socket = await ConnectAsync(layout, unit, stop);
        if (socket is null)
        {
            return false;
        }

        var environment = ServersProgram.Program(layout).Environment;
        var passedOn = environment.Where(variable => unit.ReceivesVariable(variable.Key));
        var variables = passedOn.Concat(prepare()).ToDictionary();

        using var stream = new NetworkStream(socket);
        var json = JsonSerializer.Serialize(variables, ControlJson.Default.DictionaryStringString);
        await stream.WriteAsync(Encoding.UTF8.GetBytes($"{name}\n{json}\n"), CancellationToken.None);
        await using (stop.Register(() => socket.Shutdown(SocketShutdown.Send)))
        {
            return await CopyOutputAsync(stream, output);
        }
    }

    // Returns null if the launcher does not answer.
    private static async Task<byte[]?> AskAsync(LauncherUnit unit, string question, CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(ListWithin, cancel);
        try
        {
            return await UnixSocketClient.AskAsync(unit.SocketPath, Encoding.UTF8.GetBytes($"{question}\n\n"), deadline.Token);
        }
        catch (Exception failed) when (failed is SocketException or IOException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    // Returns whether the output ends with Launcher.Success. Ignores write errors: a full disk must not stop a program.
    private static async Task<bool> CopyOutputAsync(NetworkStream program, Stream output)
    {
        var piece = new byte[4096];
        var hasSucceeded = false;
        int count;
        while ((count = await program.ReadAsync(piece)) > 0)
        {
            hasSucceeded = piece[count - 1] == Launcher.Success;
            var withoutMarker = piece.AsMemory(0, hasSucceeded ? count - 1 : count);
            await output.WriteAsync(withoutMarker).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return hasSucceeded;
    }

    // Returns null if it is stopped first.
    private static async Task<Socket?> ConnectAsync(Layout layout, LauncherUnit unit, CancellationToken stop)
    {
        for (var poll = new PollTimer(AnswerWithin); !stop.IsCancellationRequested; await poll.PauseAsync(CancellationToken.None))
        {
            try
            {
                return await UnixSocketClient.ConnectAsync(unit.SocketPath, CancellationToken.None);
            }
            catch (SocketException)
            {
                // The launcher does not listen yet.
            }

            if (poll.IsOver)
            {
                throw new RefusalException($"{unit.Title} does not run. As root, run: {unit.StartCommand(layout)}");
            }
        }

        return null;
    }
}
