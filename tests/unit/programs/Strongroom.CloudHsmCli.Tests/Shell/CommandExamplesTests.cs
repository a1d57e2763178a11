using System.CommandLine;
using Strongroom.CloudHsmCli.Interactive;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Shell;

/// <summary>The examples in the help are commands that can be typed.</summary>
public sealed class CommandExamplesTests
{
    private static readonly RootCommand Root = CommandTree.Create(
        new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), TextWriter.Null, _ => null)
    );

    public static TheoryData<string, string> Table => new(CommandExamples.All.Select(pair => (pair.Key, pair.Value)));

    [Theory]
    [MemberData(nameof(Table))]
    public void Example_of_each_command_parses_as_that_command(string name, string example)
    {
        Assert.Equal(name, string.Join(' ', WordSplitter.Split(example).Take(name.Split(' ').Length)));
        var parsed = Root.Parse([.. WordSplitter.Split(example)]);
        Assert.Empty(parsed.Errors);
        Assert.NotNull(parsed.CommandResult.Command.Action);
    }

    [Fact]
    public void Every_command_has_an_example() =>
        Assert.All(Leaves(Root), command => Assert.Contains("Example: ", command.Description, StringComparison.Ordinal));

    private static IEnumerable<Command> Leaves(Command command) =>
        [.. command is RootCommand || command.Action is null ? [] : new[] { command }, .. command.Subcommands.SelectMany(Leaves)];
}
