using System.CommandLine;
using Strongroom.AdminCli.Terminal;

namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>Runs the commands of <c>strongroom</c> in this process.</summary>
internal static class RealCommands
{
    public static RootCommand Root { get; } = CommandTree.Create();

    /// <summary>The commands and groups that the help shows, by their full names.</summary>
    public static IReadOnlyDictionary<string, Command> Visible { get; } = Walk(Root, "").ToDictionary();

    public static ParseResult Parse(params string[] words) => Root.Parse(TypedCommand.Normalize(Root, words));

    /// <summary>Runs a command that must succeed, and returns its standard output.</summary>
    public static Task<string> RunAsync(params string[] words) => CaptureAsync(words, meanwhile: null);

    /// <summary>Runs a command until its first wait, calls <paramref name="meanwhile"/>, and cancels the command.</summary>
    public static Task<string> InterruptAsync(string[] words, Action meanwhile) => CaptureAsync(words, meanwhile);

    private static IEnumerable<(string, Command)> Walk(Command parent, string prefix) =>
        parent.Subcommands.Where(one => !one.Hidden).SelectMany(one => Walk(one, $"{prefix}{one.Name} ").Prepend((prefix + one.Name, one)));

    private static async Task<string> CaptureAsync(string[] words, Action? meanwhile)
    {
        var parsed = Parse(words);
        Assert.Empty(parsed.Errors);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var usual = Console.Out;

        // Not disposed, because Screen keeps the writer that it sees first.
        var output = new StringWriter();
        Console.SetOut(output);
        try
        {
            var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            var running = parsed.InvokeAsync(configuration, stop.Token);
            if (meanwhile is not null)
            {
                meanwhile();
                await stop.CancelAsync();
            }

            Assert.Equal(0, await running);
            return output.ToString();
        }
        finally
        {
            Console.SetOut(usual);
        }
    }
}
