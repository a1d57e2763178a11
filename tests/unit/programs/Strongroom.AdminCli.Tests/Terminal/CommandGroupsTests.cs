using Strongroom.AdminCli.Terminal;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class CommandGroupsTests
{
    private static readonly string[] Commands =
    [
        .. File.ReadLines(Path.Combine(Repository.Folder, "docs", "reference", "commands-strongroom.md"))
            .Where(line => line.StartsWith("## strongroom ", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[2]),
    ];

    [Fact]
    public void Scripts_find_each_command_at_the_start_of_a_line_and_ten_are_described()
    {
        var entries = List(isForTerminal: false).Where(line => line is [' ', ' ', >= 'a' and <= 'z', ..]).Select(line => line.Trim().Split(' ')).ToArray();

        Assert.Equal(Commands.Order(), entries.Select(words => words[0]).Order());
        Assert.Equal(10, entries.Count(words => words.Length > 1));
    }

    [Fact]
    public void List_names_all_commands_on_one_screen_of_a_terminal()
    {
        var lines = List(isForTerminal: true);

        Assert.Empty(Commands.Except(lines.SelectMany(line => line.Split(' '))));
        Assert.InRange(lines.Length, 10, 20);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void Only_the_usual_list_is_replaced()
    {
        var help = CommandGroups.Arrange("Usage\nCommands:\n  former\n", Commands, isForTerminal: true);

        Assert.StartsWith("Usage\nCommands:\n  quickstart  Try ", help, StringComparison.Ordinal);
        Assert.DoesNotContain("former", help, StringComparison.Ordinal);
        Assert.EndsWith("\n  strongroom help COMMAND\n\n", help, StringComparison.Ordinal);
    }

    private static string[] List(bool isForTerminal) => CommandGroups.Arrange("Commands:\n  usual\n", Commands, isForTerminal).Split("\n\n")[0].Split('\n');
}
