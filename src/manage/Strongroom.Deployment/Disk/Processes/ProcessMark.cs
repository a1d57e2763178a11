namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Identifies a process by its id, its start and the boot, because ids are used again.</summary>
internal static class ProcessMark
{
    // The field starttime, counted after the program's name: proc_pid_stat(5).
    private const int StartField = 19;

    public static string? Own => Of($"{Environment.ProcessId}");

    public static bool IsRunning(string? mark) => mark is not null && Of(mark.Split(' ')[0]) == mark;

    private static string? Of(string id)
    {
        try
        {
            var fields = File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ');
            var hasEnded = fields[0] == "Z";
            return hasEnded ? null : $"{id} {fields.ElementAtOrDefault(StartField)} {ThisHost.ReadBootId()}";
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
