using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>The systemd service whose main process this is. systemd applies a changed unit only to a process that it starts, and execve(2) changes nothing.</summary>
public sealed class OwnUnit
{
    /// <summary>Passes <see cref="Start"/> on to the next program of this process.</summary>
    public const string Variable = "STRONGROOM_UNIT_AT_START";

    private readonly string _root;

    internal OwnUnit(string name, UnitSettings atStart, string root) => (Name, AtStart, _root) = (name, atStart, root);

    public string Name { get; }

    /// <summary>Identifies the settings with which systemd has started this process.</summary>
    public string Start => $"{AtStart.All} {AtStart.Inherited}";

    public bool HasChanged => Read().All != AtStart.All;

    /// <summary>Whether the unit has changed, and this process can get the change by failing, without harm to its children.</summary>
    public bool NeedsNewProcess => HasChanged && Read().ReplacesMainProcess;

    internal UnitSettings AtStart { get; }

    /// <summary>Call this at the program's start. Returns null unless this is a service's main process.</summary>
    /// <param name="isRenewed">Whether this process has run another program before.</param>
    public static OwnUnit? Find(bool isRenewed = false)
    {
        if (ServiceUnit.FindByMainProcess(Environment.ProcessId) is not { } name)
        {
            return null;
        }

        if (!isRenewed)
        {
            return new(name, UnitSettings.Read(name), "/");
        }

        using var process = Process.GetCurrentProcess();
        return Continue(name, Environment.GetEnvironmentVariable(Variable), process.StartTime.ToUniversalTime(), "/");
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
