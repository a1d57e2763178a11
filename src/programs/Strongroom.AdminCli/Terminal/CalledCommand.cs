using System.CommandLine.Parsing;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Describes how the user called this program.</summary>
internal static class CalledCommand
{
    // The repository's ./strongroom sets this variable, because it is not on the user's PATH.
    private const string CommandVariable = "STRONGROOM_COMMAND";

    public static string Program
    {
        get
        {
            if (Environment.GetEnvironmentVariable(CommandVariable) is { Length: > 0 } called)
            {
                return called;
            }

            return IsOnPath() ? "strongroom" : InstalledPrograms.Strongroom;
        }
    }

    /// <summary>Returns the command that the user typed, with its options and additional ones.</summary>
    public static string FormatToRepeat(ParseResult parsed, params IEnumerable<string> more)
    {
        // OwnCommand.In adds --dir itself.
        var given = ListGiven(parsed.CommandResult).Where(child => (child as OptionResult)?.Option != CommandLineOptions.Directory);
        return OwnCommand.In(parsed.Layout(), NameOf(parsed.CommandResult), [.. given.SelectMany(WordsOf), .. more]);
    }

    /// <summary>Lists the arguments first, because an option with several values would take them as values.</summary>
    public static IEnumerable<SymbolResult> ListGiven(CommandResult command) => command.Children.OrderBy(child => child is OptionResult);

    /// <summary>Returns an option or an argument as the user typed it.</summary>
    public static IEnumerable<string> WordsOf(SymbolResult given) =>
        given switch
        {
            OptionResult { Implicit: true } => [],
            OptionResult { Tokens.Count: 0 } flag => [flag.Option.Name],
            OptionResult option => option.Tokens.SelectMany(value => new[] { option.Option.Name, value.Value }),
            _ => given.Tokens.Select(value => value.Value),
        };

    /// <summary>Returns the full name of a command, such as <c>user create</c>. Returns an empty text for the program itself.</summary>
    public static string NameOf(CommandResult command)
    {
        if (command.Parent is not CommandResult group)
        {
            return "";
        }

        var groupName = NameOf(group);
        return groupName is "" ? command.Command.Name : $"{groupName} {command.Command.Name}";
    }

    private static bool IsOnPath() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => folder.Length > 0 && File.Exists(Path.Combine(folder, "strongroom")));
}
