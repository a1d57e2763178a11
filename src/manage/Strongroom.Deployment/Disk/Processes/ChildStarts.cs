namespace Strongroom.Deployment.Disk.Processes;

/// <summary>
/// supervisor.children has a line for each HSM and etcd of a service: its name, its process id, and the <see cref="UnitSettings.Inherited"/> of its start.
/// These processes outlive their supervisor, and the next one can't inspect an HSM.
/// </summary>
internal sealed class ChildStarts(Layout layout)
{
    private string FileName => Path.ChangeExtension(layout.PidFile, ".children");

    public Dictionary<string, (string Pid, string Settings)> Read()
    {
        var lines = (IfPresent.ReadTextIfReadable(FileName) ?? "").Split('\n').Select(line => line.Split(' ')).Where(words => words.Length == 3);
        return lines.DistinctBy(words => words[0]).ToDictionary(words => words[0], words => (words[1], words[2]));
    }

    public void TryWrite(Dictionary<string, (string Pid, string Settings)> starts)
    {
        try
        {
            PrivateFile.WriteIfChanged(FileName, string.Concat(starts.Select(start => $"{start.Key} {start.Value.Pid} {start.Value.Settings}\n")));
        }
        catch (Exception unwritten) when (unwritten is IOException or UnauthorizedAccessException)
        {
            // A full disk must not keep an HSM from starting.
        }
    }
}
