namespace Strongroom.CloudHsmCli.Shell;

/// <summary>Adds an example to the help of every command.</summary>
internal static partial class CommandExamples
{
    private const string Mark = "Example: ";

    public static IReadOnlyDictionary<string, string> All => Table;

    /// <summary>Adds an example to every subcommand that does not have one yet.</summary>
    public static void AddTo(Command command, string name = "")
    {
        var hasExample = command.Description?.Contains(Mark, StringComparison.Ordinal) == true;
        if (command.Action is not null && name.Length > 0 && !hasExample)
        {
            command.Description += $". {Mark}{Table.GetValueOrDefault(name) ?? BuildDefaultExample(name, command)}";
        }

        foreach (var child in command.Subcommands)
        {
            AddTo(child, $"{name} {child.Name}".TrimStart());
        }
    }

    private static string BuildDefaultExample(string name, Command command) =>
        string.Join(' ', command.Options.Where(option => option.Required).Select(option => $"{option.Name} {option.HelpName}").Prepend(name));
}
