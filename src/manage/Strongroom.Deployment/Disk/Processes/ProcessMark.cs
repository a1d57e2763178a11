using System.Globalization;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Identifies a process by its id, its start and the boot, because ids are used again.</summary>
internal static class ProcessMark
{
    public static string? Current => ReadMark(Environment.ProcessId);

    public static bool IsRunning(string? mark) => int.TryParse(mark?.Split(' ')[0], CultureInfo.InvariantCulture, out var pid) && ReadMark(pid) == mark;

    private static string? ReadMark(int pid) => ProcFiles.ReadStart(pid) is { } start ? $"{pid} {start} {ThisHost.ReadBootId()}" : null;
}
