using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>
/// A command must not warn and then do the doubtful thing. It refuses before it changes anything. Only a restore, a recovery, an unsealing or a revocation goes
/// on, after a confirmation. warnings.txt says for each remaining warning why it may stay.
/// </summary>
public sealed partial class WarningTests
{
    private static readonly string[] Reasons = ["fact", "fails", "confirmed", "chosen", "harmless", "restore", "limit", "prints"];

    private static readonly string[][] Rows =
    [
        .. from line in File.ReadLines(Path.Combine(Repository.Folder, "tests", "unit", "Strongroom.Architecture.Tests", "warnings.txt"))
        where line is not ("" or ['#', ..])
        select line.Split(" | "),
    ];

    [Fact]
    public void Each_warning_has_a_row()
    {
        var inSource =
            from file in Directory.GetFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            from match in Warning().Matches(File.ReadAllText(file))
            select Path.GetFileName(file);
        var differences =
            from file in inSource.Select(name => (Name: name, Count: 1)).Concat(Rows.Select(row => (Name: row[1], Count: -1)))
            group file.Count by file.Name into counts
            where counts.Sum() != 0
            select $"{counts.Key} has {counts.Count(count => count > 0)} warnings, but {counts.Count(count => count < 0)} rows";

        var text = string.Join('\n', differences);

        Assert.True(text is "", $"Refuse instead of warning, or correct warnings.txt:\n{text}");
    }

    [Fact]
    public void Each_row_has_a_known_reason() => Assert.All(Rows, row => Assert.True(row is [var reason, _, not ""] && Reasons.Contains(reason), row[^1]));

    [GeneratedRegex("""\b(?:Screen|[Pp]rogress|output)\??\.Warning\b|WriteLine(?:Async)?\(\$?"[Ww]arning""")]
    private static partial Regex Warning();
}
