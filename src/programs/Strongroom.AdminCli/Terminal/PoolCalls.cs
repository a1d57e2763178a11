namespace Strongroom.AdminCli.Terminal;

/// <summary>The command lines that 0.11.0 sends over SSH to the machines of its pool, which may be upgraded before it.</summary>
internal static class PoolCalls
{
    /// <summary>Returns such a line in the spelling of the help, and any other line unchanged.</summary>
    public static string[] Translate(string[] words) =>
        words switch
        {
            ["host", "enroll", "--dir", .. var rest] => ["hsm", "enroll", "--dir", .. rest],
            ["host", "join", "--dir", var directory, "--admission", .. var rest] => ["hsm", "join", "--dir", directory, .. rest],
            ["host", "leave", "--dir", var directory, "--hsm", .. var rest] => ["hsm", "leave", "--dir", directory, .. rest],
            ["cluster", "delete", "--dir", var directory, "--cluster", var cluster, "--yes"] => ["cluster", "delete", "--dir", directory, cluster, "--yes"],
            _ => words,
        };
}
