namespace Strongroom.CloudHsmCli.Shell;

/// <summary>Adds an example to the help of every command.</summary>
internal static partial class CommandExamples
{
    private const string ExamplePrefix = "Example: ";

    public static IReadOnlyDictionary<string, string> All => Table;

    /// <summary>Adds an example to every subcommand that does not have one yet.</summary>
    public static void AddTo(Command command, string name = "")
    {
        var hasExample = command.Description?.Contains(ExamplePrefix, StringComparison.Ordinal) == true;
        if (command.Action is not null && name.Length > 0 && !hasExample)
        {
            var example = Table.GetValueOrDefault(name) ?? BuildDefaultExample(name, command);
            command.Description += $". {ExamplePrefix}{example}";
        }

        foreach (var child in command.Subcommands)
        {
            AddTo(child, $"{name} {child.Name}".TrimStart());
        }
    }

    private static string BuildDefaultExample(string name, Command command)
    {
        var required = command.Options.Where(option => option.Required).Select(option => $"{option.Name} {option.HelpName}");
        return string.Join(' ', required.Prepend(name));
    }
}
