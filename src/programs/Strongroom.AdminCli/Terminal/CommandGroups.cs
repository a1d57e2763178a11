namespace Strongroom.AdminCli.Terminal;

/// <summary>The list of commands in <c>strongroom --help</c>. It describes the common commands, and only names the others.</summary>
internal static class CommandGroups
{
    private const string Heading = "Commands:\n";

    private static readonly (string Name, string Summary)[] Common =
    [
        ("quickstart", "Try Strongroom with a cluster on this machine"),
        ("init", "Set up a production cluster"),
        ("join", "Add this machine to a cluster"),
        ("unseal", "Unseal the HSMs after a start"),
        ("approve", "Approve a request as an admin"),
        ("status", "Show what runs, and what needs attention"),
        ("doctor", "Check this machine, and say how to fix each fault"),
        ("backup", "Create, list and verify backups"),
        ("restore", "Restore a cluster from a backup"),
        ("app", "Manage applications and their credentials"),
    ];

    private static readonly (string Title, string Names)[] Groups =
    [
        ("Run", "dev up stop ready logs upgrade job console config connect usage"),
        ("Clusters", "machine cluster hsm store etcd fips ceremony shares certificate"),
        ("Control", "admin user quorum setting key root-of-trust bundle apply"),
        ("APIs", "endpoint iam kms xks vault kmip host volume migrate"),
        ("Audit", "trail audit evidence"),
    ];

    /// <summary>Replaces the list of commands in the usual help.</summary>
    /// <param name="commands">The names of all visible commands. Those without a group are listed last.</param>
    /// <param name="isForTerminal">True prints one line per group. False prints one name per line, for scripts.</param>
    public static string Arrange(string help, IEnumerable<string> commands, bool isForTerminal)
    {
        var grouped = Groups.SelectMany(group => group.Names.Split(' '));
        var ungrouped = commands.Except(Common.Select(command => command.Name)).Except(grouped);
        var lines = Common.Select(command => $"{command.Name, -12}{command.Summary}").Append("").ToList();
        foreach (var (title, names) in Groups.Append(("Other", string.Join(' ', ungrouped))))
        {
            if (isForTerminal)
            {
                lines.Add($"{title + ":", -12}{names}");
            }
            else
            {
                lines.Add($"{title}:");
                lines.AddRange(names.Split(' '));
            }
        }

        // Scripts read this section up to the first line without indentation, so the blank line is indented too.
        var list = string.Concat(lines.Select(line => $"  {line}\n"));
        return $"{help.Split(Heading)[0]}{Heading}{list}\nHelp for a command:\n  strongroom help COMMAND\n\n";
    }
}
