using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>Knows with which settings of the service's unit each HSM and etcd was started. An HSM that hands its key over keeps its process, and so these settings.</summary>
internal sealed class ChildUnits(Layout layout, OwnUnit unit)
{
    private const string Outside = "outside";

    // Protects _starts. Each child's loop writes it, and requests on the supervisor's socket read it.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Pid, string Settings)> _starts = new ChildStarts(layout).Read();

    /// <summary>Notes a process that the supervisor has started or taken over.</summary>
    public void Note(string name, int pid, bool isTakenOver)
    {
        lock (_lock)
        {
            _starts[name] = ($"{pid}", isTakenOver ? FindEarlierSettings(name, pid) : unit.AtStart.Inherited);
            new ChildStarts(layout).TryWrite(_starts);
        }
    }

    /// <summary>Adds to the reports which processes lack the unit's present settings.</summary>
    public ChildReport[] Complete(ChildReport[] reports)
    {
        var present = unit.Read();
        return Array.ConvertAll(reports, CompleteOne);

        ChildReport CompleteOne(ChildReport report)
        {
            var settings = FindSettings(report.Name, report.Pid) ?? present.Inherited;
            return report with
            {
                Unit = unit.Name,
                HaveUnitsChanged = present.All != unit.AtStart.All,
                LacksUnitSettings = settings != present.Inherited,
                IsOutsideUnit = settings == Outside,
            };
        }
    }

    // Release 0.11.0 notes no starts. Its children count as started with this supervisor's settings.
    private string FindEarlierSettings(string name, int pid) => unit.Contains(pid) ? FindSettings(name, pid) ?? unit.AtStart.Inherited : Outside;

    private string? FindSettings(string name, int pid)
    {
        lock (_lock)
        {
            return _starts.TryGetValue(name, out var start) && start.Pid == $"{pid}" ? start.Settings : null;
        }
    }
}
