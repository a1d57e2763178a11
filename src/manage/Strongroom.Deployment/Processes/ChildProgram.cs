namespace Strongroom.Deployment.Processes;

/// <summary>A program that the supervisor keeps running.</summary>
/// <param name="Name">The program's name in reports, for example the HSM's id.</param>
/// <param name="File">The absolute path of the executable, or its name if it is in a folder of PATH in <paramref name="Environment"/>.</param>
/// <param name="Environment">The program's complete environment. It inherits no other variables.</param>
/// <param name="LogFile">The file to which its standard output and error are appended.</param>
public sealed record ChildProgram(string Name, string File, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string> Environment, string LogFile)
{
    /// <summary>Whether it is stopped immediately with SIGKILL, because it loses nothing by this.</summary>
    public bool StopsByKill { get; init; }

    /// <summary>
    /// The command that runs in the program's place, and gets its arguments. It has another user run the program for as long as it runs itself. Null if the program
    /// runs as this user. Only a program that stops by SIGKILL can have a stand-in.
    /// </summary>
    public IReadOnlyList<string>? StandIn { get; init; }

    /// <summary>Whether the exit code 0 means that it must not start again. etcd ends like this when its member was removed.</summary>
    public bool StaysEndedAfterSuccess { get; init; }

    /// <summary>Called before each start. Returns why the program must not start now; null if it can.</summary>
    public Func<string?> FindObstacle { get; init; } = () => null;

    /// <summary>Runs before each start that has no obstacle. It must not throw.</summary>
    public Func<CancellationToken, Task> Prepare { get; init; } = _ => Task.CompletedTask;

    /// <summary>Whether its standard input is a pipe from the supervisor, whose end it watches. Ctrl-C in the supervisor's terminal does not reach it.</summary>
    public bool EndsWithParent { get; init; }

    /// <summary>The Unix socket on which it listens; null if it has none.</summary>
    public string? Socket { get; init; }

    /// <summary>Consecutive arguments that identify the program's process. Other arguments can differ between releases.</summary>
    public IReadOnlyList<string> Identity { get; init; } = Arguments;

    /// <summary>Whether a new supervisor replaces its process instead of taking it over. The kernel also ends such a
    /// process first when memory runs out.</summary>
    public bool IsReplaceable { get; init; }

    /// <summary>Finds the running process of this program, even if another process started it. Null if there is none.</summary>
    internal ProcessHandle? Find() =>
        (Socket is null ? null : ProcessHandle.FindListeningOn(Socket)) ?? FindStandIn() ?? ProcessHandle.FindByCommandLine(Path.GetFileName(File), Identity);

    /// <summary>Whether a process is etcd's <see cref="StandIn"/> and not etcd. Not valid for other programs.</summary>
    internal static bool IsEtcdStandIn(ProcessHandle process) => process.CommandLine.Contains("--part");

    // A stand-in is the supervisor's proxy for a program of another Unix user. Commands don't know whether the service
    // uses one, so this searches whenever one is possible: for every program that stops by SIGKILL.
    private ProcessHandle? FindStandIn() => StopsByKill ? ProcessHandle.FindByCommandLine("strongroom", Identity) : null;
}
