using System.Globalization;

namespace Strongroom.Simulation.Machines;

/// <summary>The processes that this one has started, and their children. Only one thread may use an instance.</summary>
internal sealed class Descendants
{
    // By process id. A process is classified only once, because reading all of /proc for each call would be slow.
    private Dictionary<int, bool> _isDescendant = [];

    /// <summary>Whether one of them runs, or waits for a core or a disk.</summary>
    public bool IsAnyBusy()
    {
        Dictionary<int, bool> present = [];
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var process))
            {
                present[process] = IsDescendant(process);
            }
        }

        _isDescendant = present;
        return present.Any(process => process.Value && ReadStatus(process.Key) is { State: "R" or "D" });
    }

    // Returns null if the process has ended. The fields follow the program's name, which is in parentheses: proc_pid_stat(5).
    private static (string State, int Parent)? ReadStatus(int process)
    {
        try
        {
            var fields = File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ');
            return fields is [var state, var parent, ..] ? (state, int.Parse(parent, CultureInfo.InvariantCulture)) : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    private bool IsDescendant(int process)
    {
        if (_isDescendant.TryGetValue(process, out var known))
        {
            return known;
        }

        return ReadStatus(process) is (_, > 0 and var parent) && (parent == Environment.ProcessId || IsDescendant(parent));
    }
}
