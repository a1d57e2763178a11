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

    private static string Text(string page) => File.ReadAllText(Path.Combine(Programs.Repository, "docs", page));

    private static IReadOnlyList<(string Language, string Text)> Blocks(string text) =>
        [.. Block().Matches(text).Select(match => (match.Groups[1].Value, match.Groups[2].Value))];

    [GeneratedRegex("^```([a-z]+)\n(.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
