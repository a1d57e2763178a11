using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Reads the command line as people type it. <c>--dir</c> may also come before the command, and a misspelt word gets a short answer.</summary>
internal static class TypedCommand
{
    // Released scripts use the names on the left.
    private static readonly Dictionary<string, string> Moved = new()
    {
        ["region"] = "backup region",
        ["host"] = "hsm host",
        ["kms epochs"] = "kms domain-keys",
        ["cluster create-user"] = "user create",
        ["cluster list-users"] = "user list",
        ["cluster delete-user"] = "user delete",
        ["cluster change-password"] = "user change-password",
    };

    /// <summary>Replaces a command's former name, and moves <c>--dir</c> behind the command, because the parser expects it there.</summary>
    public static string[] Arrange(Command root, string[] words)
    {
        var command = root;
        var at = 0;
        List<string> names = [];
        List<string> directory = [];
        for (; at < words.Length; at++)
        {
            var word = words[at];
            if (Moved.GetValueOrDefault(string.Join(' ', [.. names, word])) is { } moved)
            {
                return Arrange(root, [.. moved.Split(' '), .. directory, .. words[(at + 1)..]]);
            }

            if (command.Subcommands.FirstOrDefault(one => one.Name == word || one.Aliases.Contains(word)) is { } next)
            {
                command = next;
                names.Add(word);
            }
            else if (command.Subcommands.Count > 0 && IsDirectory(word))
            {
                directory.Add(word);
                if (!word.Contains('=', StringComparison.Ordinal) && at + 1 < words.Length)
                {
                    directory.Add(words[++at]);
                }
            }
            else
            {
                break;
            }
        }

        return [.. names, .. directory, .. words[at..]];
    }

    /// <summary>Explains in two lines what is wrong with the command line.</summary>
    /// <returns>False if nothing is wrong. Also false if only a command is missing, because then the standard help is shown.</returns>
    public static bool Refuse(ParseResult parsed)
    {
        if (
            parsed.Action is not ParseErrorAction
            || (parsed.UnmatchedTokens.Count == 0 && parsed.CommandResult.Command is { Subcommands.Count: > 0, Action: null })
        )
        {
            return false;
        }

        var path = CalledCommand.NameOf(parsed.CommandResult);
        if (HasUselessDirectory(parsed))
        {
            Screen.Error($"{path} takes no --dir", $"Repeat the command without it. See: {OwnCommand.Of(Join(path, "--help"))}");
        }
        else if (parsed.UnmatchedTokens is [var unknown, ..])
        {
            var isOption = unknown.StartsWith('-');
            var nearest = Spelling.Nearest(unknown, isOption ? Options(parsed.CommandResult) : Commands(parsed.CommandResult.Command));
            var wordFault = parsed.CommandResult.Command.Subcommands.Count > 0 ? $"unknown command {Join(path, unknown)}" : $"unexpected word {unknown}";
            Screen.Error(
                isOption ? $"unknown option {unknown}" : wordFault,
                nearest is null ? $"See: {OwnCommand.Of(Join(path, "--help"))}" : $"Did you mean: {OwnCommand.Of(Join(path, nearest))}"
            );
        }
        else
        {
            Screen.Error(parsed.Errors[0].Message, $"See: {OwnCommand.Of(Join(path, "--help"))}");
        }

        return true;
    }

    // All words are searched, because the parser may have taken --dir as the command's argument.
    private static bool HasUselessDirectory(ParseResult parsed) =>
        parsed.CommandResult.Command is { Subcommands.Count: 0 } command
        && !command.Options.Contains(CommandLineOptions.Directory)
        && parsed.Tokens.Any(word => word.Type != TokenType.Option && IsDirectory(word.Value));

    private static bool IsDirectory(string word)
    {
        var name = word.Split('=', 2)[0];
        return name == CommandLineOptions.Directory.Name || CommandLineOptions.Directory.Aliases.Contains(name);
    }

    private static IEnumerable<string> Commands(Command command) =>
        command.Subcommands.Where(one => !one.Hidden).SelectMany(one => one.Aliases.Prepend(one.Name));

    private static IEnumerable<string> Options(CommandResult command) =>
        command
            .Command.Options.Where(one => !one.Hidden)
            .SelectMany(one => one.Aliases.Prepend(one.Name))
            .Where(name => name.StartsWith("--", StringComparison.Ordinal));

    private static string Join(string path, string word) => path.Length == 0 ? word : $"{path} {word}";
}
