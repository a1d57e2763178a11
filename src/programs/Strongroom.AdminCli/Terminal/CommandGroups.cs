namespace Strongroom.AdminCli.Terminal;

/// <summary>The list of commands in <c>strongroom --help</c>, with the common ones first.</summary>
internal static class CommandGroups
{
    private static readonly (string Title, string Commands)[] Groups =
    [
        ("Common", "quickstart init join status approve unseal app connect"),
        ("Run", "dev up stop supervise ready doctor logs console config usage"),
        ("Machines and clusters", "machine cluster user hsm fips ceremony certificate apply"),
        ("Backups", "backup restore store"),
        ("APIs", "endpoint iam kms xks vault kmip volume migrate"),
        ("Audit", "trail evidence"),
    ];

    /// <summary>Replaces the flat list in the usual help. A command that no group names is in the last one.</summary>
    public static string Arrange(string help)
    {
        var (head, list) = help.Split("Commands:\n", 2) is [var before, var after] ? (before, after) : (help, "");

        // An entry continues in lines with more than two spaces.
        var entries = System.Text.RegularExpressions.Regex.Split(list.TrimEnd(), @"\n(?=  \S)").ToDictionary(entry => entry.TrimStart().Split(' ', ',')[0]);
        var groups = Groups.Append((Title: "Other", Commands: string.Join(' ', entries.Keys.Except(Groups.SelectMany(group => group.Commands.Split(' '))))));
        // Programs read this section up to its first empty line, so the line between two groups is indented too.
        var lists = groups.Select(group =>
            $"  {group.Title}:\n{string.Join('\n', group.Commands.Split(' ').Where(entries.ContainsKey).Select(name => entries[name]))}\n"
        );
        return $"{head}Commands:\n{string.Join("  \n", lists)}\n";
    }
}
