using System.CommandLine;
using Strongroom.Files;

namespace Strongroom.Server.Terminal;

/// <summary><c>strongroom help</c>, <c>version</c> and <c>completion</c>.</summary>
internal static class HelpCommands
{
    private static readonly Argument<string[]> About = new("command") { Description = "the command to explain", Arity = ArgumentArity.ZeroOrMore };

    public static IEnumerable<Command> Create(RootCommand root)
    {
        var help = ExampleHelp.Add(new Command("help", "Explain a command.") { About }, "strongroom help cluster create");
        help.SetAction((parsed, _) => Task.FromResult(root.Parse([.. parsed.GetValue(About) ?? [], "--help"]).Invoke()));
        yield return help;

        var version = ExampleHelp.Add(new Command("version", "Show the version."), "strongroom version");
        version.SetAction((_, _) => Task.FromResult(root.Parse(["--version"]).Invoke()));
        yield return version;

        var completion = ExampleHelp.Add(
            new Command("completion", "Print a script that makes a shell complete commands and options."),
            "source <(strongroom completion bash)"
        );
        foreach (var (shell, example, script) in ShellCompletion.Of("strongroom"))
        {
            completion.Add(CommandLineOptions.Command(shell, $"Completion for {shell}.", example, (_, _) => PrintAsync(script)));
        }

        yield return completion;
    }

    private static Task<int> PrintAsync(string script)
    {
        Screen.Line(script);
        return Task.FromResult(0);
    }
}
