using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Reads the command line as people type it. <c>--dir</c> may also come before the command, and a misspelt word gets a short answer.</summary>
internal static class TypedCommand
{
    /// <summary>Replaces each <c>@FILE</c> by its words now, because <see cref="Normalize"/> needs them.</summary>
    public static string[] ExpandFiles(string[] words)
    {
        string[] wordsBeforeEnd = [.. words.TakeWhile(word => word != "--")];
        return [.. wordsBeforeEnd.SelectMany(Expand), .. words[wordsBeforeEnd.Length..]];

        static IEnumerable<string> Expand(string word)
        {
            if (!word.StartsWith('@'))
            {
                return [word];
            }

            // A dummy command lets the parser read the file. An unreadable @FILE stays, and is reported later.
            var tokensInFile = new Command("file").Parse([word]).Tokens;
            return tokensInFile.Select(token => token.Value).DefaultIfEmpty(word);
        }
    }

    /// <summary>Moves <c>--dir</c> behind the command, because the parser expects it there.</summary>
    public static string[] Normalize(Command root, string[] words)
    {
        var command = root;
        var index = 0;
        List<string> names = [];
        List<string> directoryWords = [];
        for (; index < words.Length; index++)
        {
            var word = words[index];
            if (command.Subcommands.FirstOrDefault(child => child.Name == word) is { } subcommand)
            {
                command = subcommand;
                names.Add(word);
            }
            else if (command.Subcommands.Count > 0 && IsDirOption(word))
            {
                directoryWords.Add(word);
                var includesValue = word.AsSpan().ContainsAny("=:");
                if (!includesValue && index + 1 < words.Length)
                {
                    directoryWords.Add(words[++index]);
                }
            }
            else
            {
                break;
            }
        }

        return [.. names, .. directoryWords, .. words[index..]];
    }

    /// <summary>Prints what is wrong with the command line, and returns whether it printed an error.</summary>
    /// <remarks>A missing subcommand is not reported here, because the parser then shows the help.</remarks>
    public static bool ReportSyntaxError(ParseResult parsed)
    {
        string[] unmatched = [.. OptionsTakenAsArguments(parsed), .. parsed.UnmatchedTokens];
        var command = parsed.CommandResult.Command;
        var hasErrors = parsed.Action is ParseErrorAction;
        var lacksSubcommand = command.Action is null;
        var isAccepted = unmatched is [] && (!hasErrors || lacksSubcommand);
        var asksForHelpOrVersion = !hasErrors && parsed.Action != command.Action;
        if (isAccepted || asksForHelpOrVersion)
        {
            return false;
        }

        var path = CalledCommand.NameOf(parsed.CommandResult);
        var seeHelp = $"See: {OwnCommand.Of(Join(path, "--help"))}";
        var unknownWords = command.Subcommands.Count > 0 ? SkipDirectory(unmatched) : unmatched;
        if (HasUnsupportedDir(parsed))
        {
            Screen.Error($"{path} takes no --dir", $"Repeat the command without it. {seeHelp}");
        }
        else if (unknownWords is [var unknown, ..])
        {
            var isOption = unknown.StartsWith('-');
            var nearest = Spelling.Nearest(unknown, isOption ? ListVisibleLongOptions(parsed.CommandResult) : ListVisibleCommands(command));
            var wordFault = command.Subcommands.Count > 0 ? $"unknown command {Join(path, unknown)}" : $"unexpected word {unknown}";
            var remedy = nearest is null ? seeHelp : $"Did you mean: {OwnCommand.Of(Join(path, nearest))}";
            Screen.Error(isOption ? $"unknown option {unknown}" : wordFault, remedy);
        }
        else
        {
            Screen.Error(parsed.Errors[0].Message, seeHelp);
        }

        return true;
    }

    /// <summary>Returns the names of the options and arguments that were given an empty value.</summary>
    public static string[] ListNamesOfEmptyValues(ParseResult parsed) =>
        [
            .. from given in parsed.CommandResult.Children
            where given.Tokens.Any(word => word.Value is "")
            select given is OptionResult option ? option.Option.Name : ((ArgumentResult)given).Argument.Name,
        ];

    /// <summary>Whether an empty value would create files in the working directory, or a thing without a name.</summary>
    public static bool HasHarmfulEmptyValue(ParseResult parsed)
    {
        var emptyNames = ListNamesOfEmptyValues(parsed);
        var isCreation = parsed.CommandResult.Command.Name == "create";
        var runsCommand = parsed.Action == parsed.CommandResult.Command.Action; // false for --help
        return runsCommand && (emptyNames.Contains("--out") || (isCreation && emptyNames.Contains("NAME")));
    }

    // Returns the unknown options that the parser has taken as the value of an argument.
    // The argument "command" of `dev` and `help` is exempt, because it is a whole command line.
    private static IEnumerable<string> OptionsTakenAsArguments(ParseResult parsed)
    {
        var beforeDashes = parsed.Tokens.TakeWhile(word => word.Type != TokenType.DoubleDash).Select(word => word.Value);
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().Where(given => given.Argument.Name != "command");
        var optionLikeValues = arguments.SelectMany(CalledCommand.WordsOf).Where(word => word.StartsWith("--", StringComparison.Ordinal));
        return optionLikeValues.Where(beforeDashes.Contains);
    }

    // Whether the user gave --dir to a command that has no such option.
    // The parser then sees an ordinary word, so the search covers the tokens that are not options.
    private static bool HasUnsupportedDir(ParseResult parsed) =>
        parsed.CommandResult.Command is { Subcommands.Count: 0 } command
        && !command.Options.Contains(CommandLineOptions.Directory)
        && parsed.Tokens.Any(word => word.Type != TokenType.Option && IsDirOption(word.Value));

    // Drops a leading --dir and its value, so that the error message names the word that is really unknown.
    private static string[] SkipDirectory(string[] words)
    {
        if (words is not [var first, ..] || !IsDirOption(first))
        {
            return words;
        }

        var count = first.AsSpan().ContainsAny("=:") ? 1 : 2; // "--dir=DIR" or "--dir DIR"
        return SkipDirectory([.. words.Skip(count)]);
    }

    private static bool IsDirOption(string word)
    {
        var name = word.Split('=', ':')[0];
        return name == CommandLineOptions.Directory.Name || CommandLineOptions.Directory.Aliases.Contains(name);
    }

    private static IEnumerable<string> ListVisibleCommands(Command command) => command.Subcommands.Where(child => !child.Hidden).Select(child => child.Name);

    private static IEnumerable<string> ListVisibleLongOptions(CommandResult command) =>
        command
            .Command.Options.Where(option => !option.Hidden)
            .SelectMany(option => option.Aliases.Prepend(option.Name))
            .Where(name => name.StartsWith("--", StringComparison.Ordinal));

    private static string Join(string path, string word) => path.Length == 0 ? word : $"{path} {word}";
}
