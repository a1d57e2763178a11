using System.Globalization;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Reads facts about processes from /proc (proc(5)).</summary>
internal static class ProcFiles
{
    private const int StateField = 0;
    private const int StartField = 19;

    public static IEnumerable<int> ListProcesses() => ListIds("/proc");

    /// <summary>Returns the program and its arguments, each followed by a zero character. Empty if the process has ended or is hidden.</summary>
    public static string ReadCommandLine(int pid) => Read(pid, "cmdline");

    /// <summary>Returns the variables with which the process was started, as NAME=VALUE.</summary>
    public static string[] ReadEnvironment(int pid) => Read(pid, "environ").Split('\0');

    public static IEnumerable<string> ReadControlGroups(int pid) => Read(pid, "cgroup").Split('\n');

    public static IEnumerable<string> ReadOwnControlGroups() => File.ReadLines("/proc/self/cgroup");

    /// <summary>Returns the ids of the processes in this process's service, including those that /proc hides. Null if they can't be read.</summary>
    /// <param name="root">Tests pass another folder.</param>
    public static string[]? ListOwnControlGroup(string root)
    {
        // A line is "ID:CONTROLLERS:PATH" (cgroups(7)). With cgroup v1, systemd has a hierarchy of its own.
        var folders = (IfPresent.ReadTextIfReadable(Path.Join(root, "proc/self/cgroup")) ?? "")
            .Split('\n')
            .Select(line => line.Split(':', 3))
            .Where(fields => fields is [_, "" or "name=systemd", _])
            .Select(fields => Path.Join(root, "sys/fs/cgroup", fields[1] == "" ? "" : "systemd", fields[2]));
        var lists = folders.Select(folder => IfPresent.ReadTextIfReadable(Path.Join(folder, "cgroup.procs"))?.Split('\n'));
        return lists.FirstOrDefault(pids => pids?.Contains($"{Environment.ProcessId}") == true);
    }

    public static string? FindProgram(int pid) => new FileInfo($"/proc/{pid}/exe").LinkTarget;

    /// <summary>Whether the process was started with an absolute path, at which there is no file any more.</summary>
    public static bool IsProgramGone(int pid) => ReadCommandLine(pid).Split('\0')[0] is ['/', ..] path && !File.Exists(path);

    /// <summary>Returns the time of the process's start, in clock ticks. Null if it has ended.</summary>
    public static string? ReadStart(int pid)
    {
        var fields = ReadStat(pid, "stat");
        var hasEnded = fields.Length <= StartField || fields[StateField] is "Z" or "X";
        return hasEnded ? null : fields[StartField];
    }

    /// <summary>Whether one of the process's threads is in an uninterruptible wait, as during a write or an fsync.</summary>
    public static bool WaitsForDisk(int pid)
    {
        try
        {
            return ListIds($"/proc/{pid}/task").Any(thread => ReadStat(pid, $"task/{thread}/stat")[StateField] == "D");
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static IEnumerable<int> ListIds(string folder)
    {
        foreach (var entry in Directory.EnumerateDirectories(folder))
        {
            if (int.TryParse(Path.GetFileName(entry), NumberStyles.None, CultureInfo.InvariantCulture, out var id))
            {
                yield return id;
            }
        }
    }

    // Returns the fields of proc_pid_stat(5) after the program's name, which can contain any character.
    private static string[] ReadStat(int pid, string file)
    {
        var text = Read(pid, file);
        return text[(text.LastIndexOf(')') + 1)..].TrimStart().Split(' ');
    }

    private static string Read(int pid, string file) => IfPresent.ReadTextIfReadable($"/proc/{pid}/{file}") ?? "";
}
