using System.CommandLine;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>The whole output of a command, or of one of its parts. Only tests in the collection <see cref="AloneInProcess"/> may use it.</summary>
internal sealed record Printed(int Code, string Results, string Errors)
{
    /// <summary>Both streams and the exit code, written as in a story. Runs of spaces become one space, and empty lines are left out.</summary>
    public string Text
    {
        get
        {
            string[] exit = Code == 0 ? [] : [$"[exit {Code}]"];
            return string.Join('\n', LinesOf(Results).Concat(LinesOf(Errors).Select(line => $"2> {line}")).Concat(exit));
        }
    }

    /// <summary>Runs a command line. <paramref name="folder"/> is its working directory and its deployment.</summary>
    public static Task<Printed> RunAsync(string folder, string line) => RunAsync(RealCommands.Root, folder, line);

    public static Task<Printed> RunAsync(RootCommand root, string folder, string line) =>
        CollectAsync(folder, null, () =>
            CommandRun.RunAsync(root, line.Split(' ', StringSplitOptions.RemoveEmptyEntries), TestContext.Current.CancellationToken)
        );

    /// <inheritdoc cref="WithCodeAsync"/>
    public static Task<Printed> OfAsync(Action print, string? typed = null) =>
        WithCodeAsync(
            () =>
            {
                print();
                return 0;
            },
            typed
        );

    /// <summary>Runs a part of a command, and prints its refusal as a command would.</summary>
    /// <param name="typed">The answers on a terminal. Null: there is no terminal.</param>
    public static Task<Printed> WithCodeAsync(Func<int> print, string? typed = null) => CollectAsync(Path.GetTempPath(), typed, async () =>
        {
            try
            {
                return await Answer.RunAsync(() => Task.FromResult(print()));
            }
            catch (RefusalException refusal)
            {
                Screen.Error(refusal.Message, refusal.Remedy);
                return 1;
            }
        });

    /// <summary>Compares standard output with a JSON document, whatever their white space and escapes.</summary>
    public void AssertJson(string expected) => Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), JsonNode.Parse(Results)!.ToJsonString());

    private static IEnumerable<string> LinesOf(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(line => Regex.Replace(line, " +", " "));

    private static async Task<Printed> CollectAsync(string folder, string? typed, Func<Task<int>> run)
    {
        using var process = new StoryProcess(folder, new Dictionary<string, string> { ["STRONGROOM_DIR"] = folder });
        await StoryProcess.OpenInput("").DisposeAsync();
        StoryProcess.SetTerminal(typed);
        var output = new CommandOutput();
        await output.CollectAsync(run);
        return new(output.ExitCode!.Value, output.Results, output.Errors);
    }
}
