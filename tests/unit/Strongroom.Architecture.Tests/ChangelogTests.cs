namespace Strongroom.Architecture.Tests;

/// <summary>CHANGELOG.md has one short section for each version, with a date and the same groups.</summary>
public sealed class ChangelogTests
{
    private const int MaxWords = 799;

    private static readonly string[] Groups = ["### Breaking", "### Security", "### New", "### Fixed"];

    private static readonly string Text = File.ReadAllText(Path.Combine(Repository.Folder, "CHANGELOG.md"));

    // The lines of each section. The first line is the heading, without its "## ".
    private static readonly string[][] Sections = [.. Text.Split("\n## ").Skip(1).Select(LinesOf)];

    [Fact]
    public void Each_section_has_a_version_and_a_date()
    {
        Assert.NotEmpty(Sections);
        Assert.All(Sections, lines => Assert.Matches(@"^\d+\.\d+\.\d+(\+\d+)? \(\d{4}-\d{2}-\d{2}\)$", lines[0]));
    }

    [Fact]
    public void Each_section_has_only_the_known_groups_in_their_order()
    {
        foreach (var lines in Sections)
        {
            var groups = lines.Where(line => line.StartsWith("### ", StringComparison.Ordinal)).ToArray();
            var expected = Groups.Intersect(groups).ToArray();

            Assert.Equal(expected, groups);
            Assert.Contains(lines[1], Groups);
        }
    }

    // Each breaking change needs its own line with an upgrade step, however many there are.
    [Fact]
    public void Each_section_has_under_800_words_besides_its_breaking_changes()
    {
        foreach (var lines in Sections)
        {
            var others = lines.SkipWhile(line => !Groups.Skip(1).Contains(line));
            var words = others.Sum(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length);

            Assert.True(words <= MaxWords, $"The section {lines[0]} has {words} words.");
        }
    }

    private static string[] LinesOf(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
