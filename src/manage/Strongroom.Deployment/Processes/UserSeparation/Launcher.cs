using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>
/// Runs as the user of a <see cref="LauncherUnit"/>. It starts a program for each connection of a <see cref="LaunchedProgram"/>. The first line names the
/// program, and the second has its variables. The program's output goes back. It is ended when the caller stops sending. After an upgrade, the launcher can be
/// older than its callers.
/// </summary>
public sealed class Launcher(Layout layout, LauncherUnit unit, ILogger log)
{
    /// <summary>The variable with further arguments for the program, as a JSON array.</summary>
    internal const string ArgumentsVariable = "STRONGROOM_ARGUMENTS";

    /// <summary>Follows the output of an etcd that has ended with the exit code 0.</summary>
    internal const byte Success = 0;

    /// <summary>The first line with which a caller asks for the list of <see cref="OutdatedProcess"/>.</summary>
    internal const string OutdatedQuestion = "outdated";

    /// <summary>Asks whether the launcher lacks a change of its unit. The answer is the byte 1 or 0. The launcher of release 0.11.0 answers nothing.</summary>
    internal const string UnitQuestion = "unit";

    /// <summary>Makes a launcher that lacks a change of its unit end with its programs, so that systemd starts a new one.</summary>
    internal const string ApplyUnitRequest = "apply-unit";

    private const int MaxPrograms = 256;

    // The names of the running programs, by their process ids.
    private readonly ConcurrentDictionary<int, string> _running = new() { [Environment.ProcessId] = "launcher" };

    // For each name, a task that ends with the newest program. The next program waits for it, even if its caller died.
    private readonly Dictionary<string, Task> _endOfNewestByName = [];

    private Action _stopLauncher = () => { };

    // Less than the supervisor waits for the caller.
    private static readonly TimeSpan StopWithin = SupervisedProcess.StopWithin - TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Tests replace this to choose how etcd ends.</summary>
    internal string EtcdProgram { get; init; } = "etcd";

    /// <summary>The systemd service whose main process this is. Null if there is none.</summary>
    internal OwnUnit? Service { get; init; } = OwnUnit.Find();

    /// <summary>Runs until it is stopped. Serves only while DIR's owner shares the unit's folder. If DIR is replaced,
    /// the launcher waits until the folder is shared again.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _stopLauncher = ending.Cancel;
        static bool IsIo(Exception failed) => failed is IOException or SocketException or UnauthorizedAccessException;
        await Background.RepeatAsync(Interval, TimeProvider.System, ServeAsync, IsIo, log.LaunchFailed, ending.Token);
    }

    // Only root can restart a unit. So an outdated launcher exits when it is idle, and systemd starts the new one.
    private void EndIfOutdated()
    {
        var isIdle = _running.Values.All(part => part is "launcher" or LauncherUnit.PortPart or ConsoleProgram.Name);
        if (isIdle && Service is not null && (Service.HasChanged || ReplacedCode.Of(pid: null) is not []))
        {
            _stopLauncher();
        }
    }

    // Serves the socket until it is deleted. Does nothing if the owner has not shared the folder yet.
    private async Task ServeAsync(CancellationToken stop)
    {
        if (!SharedFolder.IsShared(unit.Folder))
        {
            return;
        }

        using var server = new UnixSocketServer(unit.SocketPath, backlog: MaxPrograms);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var serving = server.ServeAsync(LaunchAsync, MaxPrograms, failed => log.LaunchFailed(failed.Message), ending.Token);
        while (LaunchFiles.HasSocket(unit) && !serving.IsCompleted)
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
        var part = await reader.ReadLineAsync(stop);
        var variablesJson = await reader.ReadLineAsync(stop);
        if (part == OutdatedQuestion)
        {
            var running = _running.Select(process => new OutdatedProcess(process.Value, ReplacedCode.Of(process.Key)));
            OutdatedProcess[] outdated = [.. running.Where(process => process.Files is not [])];
            await JsonSerializer.SerializeAsync(stream, outdated, ChildJson.Default.OutdatedProcessArray, stop);
            return;
        }

        if (part == UnitQuestion)
        {
            await stream.WriteAsync(new[] { Convert.ToByte(Service is { HasChanged: true }) }, stop);
            return;
        }

        if (part == ApplyUnitRequest && Service is { HasChanged: true })
        {
            _stopLauncher();
            return;
        }

        if (part is null || !unit.Parts.Contains(part) || variablesJson is null)
        {
            return;
        }

        var variables = JsonSerializer.Deserialize(variablesJson, ControlJson.Default.DictionaryStringString)!;
        var arguments = variables.Remove(ArgumentsVariable, out var json) ? JsonSerializer.Deserialize(json, ControlJson.Default.StringArray)! : [];
        var name = part == LauncherUnit.EtcdPart ? LaunchedEtcd.FindDataFolder(arguments) : part;

        Task predecessor; // the previous program with this name, which must end first
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_endOfNewestByName)
        {
            predecessor = _endOfNewestByName.GetValueOrDefault(name, Task.CompletedTask);
            _endOfNewestByName[name] = ended.Task;
        }

        try
        {
            await predecessor;
            var callerLeft = reader.ReadLineAsync(stop).AsTask();
            if (part == LauncherUnit.EtcdPart)
            {
                await RunEtcdAsync(arguments, stream, callerLeft);
            }
            else
            {
                string[] command = [InstalledPrograms.Strongroom, "serve", "--part", part, "--dir", layout.Root, .. arguments];
                await RunAsync(part, CreateStartInfo(command, variables), stream, callerLeft);
            }
        }
        finally
        {
            ended.SetResult();
        }

        if (part is LauncherUnit.EtcdPart or ServersProgram.Name)
        {
            EndIfOutdated();
        }
    }

    // Runs etcd, and keeps sharing its files with DIR's owner, who must be able to copy and delete them. etcd creates
    // them with the mode 0600, which turns the inherited ACL off.
    private async Task RunEtcdAsync(string[] arguments, NetworkStream caller, Task callerLeft)
    {
        var data = LaunchedEtcd.FindDataFolder(arguments);
        var owner = UnixUser.OfPeer(caller.Socket);
        var start = CreateStartInfo([EtcdProgram, .. arguments], OwnEtcd.Environment);
        var running = RunAsync(LauncherUnit.EtcdPart, start, caller, callerLeft);
        await LaunchedEtcd.KeepSharedAsync(() => SharedFolder.Share(data, owner, UnixUser.Own, canWrite: true), Interval, running, log);
        if (await running == 0)
        {
            await caller.WriteAsync(new[] { Success });
        }
    }

    internal static ProcessStartInfo CreateStartInfo(string[] command, Dictionary<string, string> variables)
    {
        // The shell joins both outputs in one pipe, searches the program's own PATH, and prints an error if the program is missing.
        var start = new ProcessStartInfo("/bin/sh", ["-c", """exec "$0" "$@" </dev/null 2>&1""", .. command]) { RedirectStandardOutput = true };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }

    // Runs a program until it ends or the caller leaves. Returns its exit code.
    internal async Task<int> RunAsync(string part, ProcessStartInfo start, NetworkStream caller, Task callerLeft)
    {
        using var process = Process.Start(start)!;
        using var handle = ProcessHandle.Open(process.Id);
        _running[process.Id] = part;
        var output = CopyAsync(process.StandardOutput.BaseStream, caller);
        var ended = process.WaitForExitAsync(CancellationToken.None);
        if (await Task.WhenAny(ended, callerLeft) != ended)
        {
            // etcd stops by SIGKILL, as it does under the supervisor.
            if (part != LauncherUnit.EtcdPart)
            {
                handle?.AskToEnd();
                await Task.WhenAny(ended, Task.Delay(StopWithin, CancellationToken.None));
            }

            handle?.End();
        }

        await ended;
        _running.TryRemove(process.Id, out _);
        await output;
        var isOrdinaryStop = part == LauncherUnit.EtcdPart && callerLeft.IsCompleted;
        var signal = process.ExitCode - 128; // The exit code 128 + N stands for the signal N.
        if (signal > 0 && !isOrdinaryStop)
        {
            using var line = new MemoryStream(Encoding.ASCII.GetBytes($"the process of the {part} was ended by signal {signal}\n"));
            await CopyAsync(line, caller);
        }

        return process.ExitCode;
    }

    // Forwards a program's output. If the caller has died, discards the rest, so that the program does not block.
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
