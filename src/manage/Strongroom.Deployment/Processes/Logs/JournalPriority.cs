namespace Strongroom.Deployment.Processes.Logs;

/// <summary>Tells systemd's journal how urgent a line of a log is, with the prefixes of sd-daemon(3).</summary>
public static class JournalPriority
{
    public const string Error = "<3>";

    private static readonly (string Level, string Prefix)[] Levels = [("crit: ", "<2>"), ("fail: ", Error), ("warn: ", "<4>")];

    /// <summary>Returns the prefix for a line such as "TIME warn: text". Other lines get priority 6, info.</summary>
    public static string PrefixOf(string line)
    {
        var afterTime = line[(line.IndexOf(' ') + 1)..];
        return Array.Find(Levels, row => afterTime.StartsWith(row.Level, StringComparison.Ordinal)).Prefix ?? "<6>";
    }
}
