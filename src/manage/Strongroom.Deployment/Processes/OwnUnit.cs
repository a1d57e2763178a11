using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>The systemd service whose main process this is. systemd applies a changed unit only to a process that it starts, and a new program in the same process keeps the old settings.</summary>
public sealed class OwnUnit
{
    private readonly string _root;

    internal OwnUnit(string name, UnitSettings atStart, string root)
    {
        Name = name;
        AtStart = atStart;
        _root = root;
    }

    public string Name { get; }

    /// <summary>Identifies the settings with which systemd has started this process.</summary>
    public string Start => $"{AtStart.All} {AtStart.Inherited}";

    public bool HasChanged => Read().All != AtStart.All;

    /// <summary>Whether the unit has changed, and this process can get the change by failing, without harm to its children.</summary>
    public bool NeedsNewProcess => HasChanged && Read().ReplacesMainProcess;

    internal UnitSettings AtStart { get; }

    /// <summary>Call this at the program's start. Returns null unless this is a service's main process.</summary>
    public static OwnUnit? Find() => ServiceUnit.FindByMainProcess(Environment.ProcessId) is { } name ? new(name, UnitSettings.Read(name), "/") : null;

    /// <summary>Like <see cref="Find"/>, for a process that has run another program before.</summary>
    /// <param name="passedStart">The <see cref="Start"/> that the earlier program has passed on, or null.</param>
    public static OwnUnit? FindRenewed(string? passedStart)
    {
        if (ServiceUnit.FindByMainProcess(Environment.ProcessId) is not { } name)
        {
            return null;
        }

        using var process = Process.GetCurrentProcess();
        return Continue(name, passedStart, process.StartTime.ToUniversalTime(), "/");
    }

    // Release 0.11.0 passes nothing on. It keeps its process only if the unit file is unchanged, but it overlooks drop-ins.
    internal static OwnUnit Continue(string name, string? passedStart, DateTime processStart, string root)
    {
        var atStart = UnitSettings.Read(name, root, editedBefore: processStart);
        return new(name, passedStart?.Split(' ') is [var all, var inherited] ? atStart with { All = all, Inherited = inherited } : atStart, root);
    }

    internal UnitSettings Read() => UnitSettings.Read(Name, _root);

    /// <summary>Whether a process is in the service's control group. Also true if that group can't be read.</summary>
    internal bool Contains(int pid) => ProcFiles.ListOwnControlGroup(_root)?.Contains($"{pid}") ?? true;
}
