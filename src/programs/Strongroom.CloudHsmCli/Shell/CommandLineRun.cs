using System.CommandLine.Invocation;
using System.Diagnostics;
using Strongroom.CloudHsmCli.Logging;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>Parses the arguments of the program and runs the command.</summary>
internal static class CommandLineRun
{
    // Words that start with @ are data here, not response files, and -ab does not mean -a -b.
    private static readonly ParserConfiguration Parsing = new() { EnablePosixBundling = false, ResponseFileTokenReplacer = null };

    public static async Task<int> RunAsync(string[] args)
    {
        await using var shell = new CommandShell(Prompt.OfThisProcess(), Console.Out, Environment.GetEnvironmentVariable);
        return await RunAsync(CommandTree.Create(shell), shell, args);
    }

    public static async Task<int> RunAsync(RootCommand root, CommandShell shell, IReadOnlyList<string> words)
    {
        var begun = Stopwatch.GetTimestamp();
        try
        {
            var parsed = root.Parse(words.Count == 0 ? ["--help"] : words, Parsing);
            if (parsed.Action is ParseErrorAction)
            {
                return Envelope.Refuse(shell, string.Join(' ', parsed.Errors.Select(error => error.Message)) + SuggestSubcommand(parsed));
            }

            var status = await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, Output = shell.Output });
            if (shell.Log is { } log)
            {
                CommandLog.Write(log, parsed, status, shell.Refusal, Stopwatch.GetElapsedTime(begun));
            }

            return status;
        }
        catch (Exception e) when (e is not IOException)
        {
            return Envelope.Fail(shell, e);
        }
    }

    // Returns text to append to the error message. AWS's error format has no separate field for suggestions.
    private static string SuggestSubcommand(ParseResult parsed)
    {
        var names = parsed.CommandResult.Command.Subcommands.Where(command => !command.Hidden).Select(command => command.Name);
        var nearest = parsed.UnmatchedTokens is [var unknown, ..] ? Spelling.Nearest(unknown, names) : null;
        return nearest is null ? "" : $" Did you mean '{nearest}'?";
    }
}
