using System.Text.RegularExpressions;

namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>The examples of a page of docs/, for tests that do what the page says.</summary>
internal static partial class ManualPage
{
    /// <summary>The code blocks below a heading, up to the next heading of the same level.</summary>
    /// <param name="page">its path in docs/, such as operate/backups.md</param>
    /// <param name="heading">the beginning of the heading</param>
    /// <returns>for each block, its language (sh: for a shell; text: typed into interactive mode) and its lines</returns>
    public static IReadOnlyList<(string Language, string Text)> Examples(string page, string heading)
    {
        return Blocks(Text(page).Split("\n## ").Single(part => part.StartsWith(heading, StringComparison.Ordinal)));
    }

    /// <summary>All code blocks of a page.</summary>
    public static IReadOnlyList<(string Language, string Text)> Examples(string page) => Blocks(Text(page));

    /// <summary>
    /// Checks the output that a page shows in its blocks without a language. The page may leave out lines, but those that it shows must be printed whole and
    /// in order. <c>…</c> stands for any text within a line.
    /// </summary>
    public static void AssertOutputIsAsShown(string page, string printed)
    {
        var shown = AllBlocks(Text(page)).Where(block => block.Language.Length == 0).SelectMany(block => Lines(block.Text)).ToArray();
        Assert.NotEmpty(shown);

        var lines = Lines(printed);
        var next = 0;
        foreach (var line in shown)
        {
            var pattern = $"^{string.Join(".*", line.Split('…').Select(Regex.Escape))}$";
            next = Array.FindIndex(lines, next, candidate => Regex.IsMatch(candidate, pattern)) + 1;
            Assert.True(next > 0, $"{page} shows the line\n{line}\nbut the commands have printed:\n{printed}");
        }
    }

    // Columns vary in width, so each gap becomes one space.
    private static string[] Lines(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))];

    private static string Text(string page) => File.ReadAllText(Path.Combine(Programs.Repository, "docs", page));

    private static IReadOnlyList<(string Language, string Text)> Blocks(string text) => [.. AllBlocks(text).Where(block => block.Language.Length > 0)];

    private static IEnumerable<(string Language, string Text)> AllBlocks(string text) =>
        Block().Matches(text).Select(match => (match.Groups[1].Value, match.Groups[2].Value));

    [GeneratedRegex("^```([a-z]*)\n(.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
