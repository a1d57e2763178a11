namespace Strongroom.AdminCli.Terminal;

/// <summary><c>strongroom help</c>, <c>version</c> and <c>completion</c>.</summary>
internal static class HelpCommands
{
    private static readonly Argument<string[]> About = new("command") { Description = "the command to explain", Arity = ArgumentArity.ZeroOrMore };

    public static IEnumerable<Command> Create(RootCommand root)
    {
        var help = ExampleHelp.Add(new Command("help", "Explain a command.") { About }, "strongroom help cluster create");
        help.SetAction((parsed, _) => Task.FromResult(ShowHelp(root, parsed.GetValue(About) ?? [])));
        yield return help;

        var version = ExampleHelp.Add(new Command("version", "Show the version.") { CommandLineOptions.Json }, "strongroom version");
        version.SetAction(parsed => ShowVersion(root, parsed));
        yield return version;

        var completion = ExampleHelp.Add(
            new Command("completion", "Print a script that makes a shell complete commands and options."),
            "source <(strongroom completion bash)"
        );
        foreach (var (shell, example, script) in ShellCompletion.Of("strongroom"))
        {
            completion.Add(CommandLineOptions.Command(shell, $"Completion for {shell}.", example, _ => Screen.Lines(script)));
        }

        yield return completion;
    }

    // With --help, the parser ignores unknown words. So the words are first parsed without it.
    private static int ShowHelp(RootCommand root, string[] words)
    {
        var withoutHelp = root.Parse(TypedCommand.Normalize(root, words));
        var isMisspelt = withoutHelp.UnmatchedTokens.Count > 0 && TypedCommand.ReportSyntaxError(withoutHelp);
        return isMisspelt ? 1 : root.Parse(TypedCommand.Normalize(root, [.. words, "--help"])).Invoke();
    }

    private static void ShowVersion(RootCommand root, ParseResult parsed)
    {
        using var version = new StringWriter();
        root.Parse(["--version"]).Invoke(new InvocationConfiguration { Output = version });
        Results.Print(parsed, "version", version.ToString().TrimEnd());
    }
}
