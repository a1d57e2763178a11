using System.CommandLine;
using System.Text.RegularExpressions;

namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>
/// Compares options.txt with the commands that the help shows. Commands that share one <see cref="Option"/> object need only one row for it.
/// Two objects with the same name need a row each.
/// </summary>
[Collection(typeof(AloneInProcess))]
public sealed class OptionTableTests
{
    private const string Table = "tests/unit/programs/Strongroom.AdminCli.Tests/CommandOptions/options.txt";

    private static readonly Row[] Rows =
    [
        .. File.ReadLines(Path.Combine(Repository.Folder, Table))
            .Where(line => line.Length > 0 && !line.StartsWith('#'))
            .Select(line => line.Split(" | "))
            .Select(cells => new Row(cells[0], cells[1], cells[2])),
    ];

    private static readonly Use[] Uses = [.. RealCommands.Visible.SelectMany(command => command.Value.Options.Select(option => new Use(command.Key, option)))];

    [Fact]
    public void Each_option_has_a_row()
    {
        var listed = Uses.Where(use => Rows.Any(use.Matches)).Select(use => use.Option).ToArray();
        var missing = Uses.Where(use => !listed.Any(option => ReferenceEquals(option, use.Option)));

        Assert.NotEmpty(Uses);
        AssertNone("Test the effect of these options, and add their rows", missing.Select(use => $"{use.Command} | {use.Option.Name}"));
    }

    [Fact]
    public void Each_row_has_an_option()
    {
        var stale = Rows.Where(row => !Uses.Any(use => use.Matches(row)));

        AssertNone("These options do not exist. Remove their rows", stale.Select(row => $"{row.Command} | {row.Name}"));
    }

    [Fact]
    public void Each_named_file_contains_its_option()
    {
        var wrong = Rows.Where(row => !IsInItsTest(row));

        AssertNone("These files are missing or lack the option. Correct their rows", wrong.Select(row => $"{row.Name} | {row.Test}"));
    }

    private static bool IsInItsTest(Row row)
    {
        var file = Path.Combine(Repository.Folder, "tests", row.Test);
        return File.Exists(file) && Regex.IsMatch(File.ReadAllText(file), $@"{row.Name}(?![\w-])");
    }

    // Assert.Empty would show only the first five.
    private static void AssertNone(string advice, IEnumerable<string> faults)
    {
        var list = string.Join('\n', faults);
        Assert.True(list.Length == 0, $"{advice} in {Table}:\n{list}");
    }

    private sealed record Row(string Command, string Name, string Test);

    private sealed record Use(string Command, Option Option)
    {
        public bool Matches(Row row) => row.Command == Command && row.Name == Option.Name;
    }
}
