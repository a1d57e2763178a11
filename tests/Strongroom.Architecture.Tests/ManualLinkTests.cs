using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>The pages at the top and in docs/ name only files, headings and tests that exist.</summary>
public sealed partial class ManualLinkTests
{
    [Fact]
    public void Every_link_has_an_existing_target()
    {
        string[] pages =
        [
            .. Directory.EnumerateFiles(Repository.Folder, "*.md"),
            .. Directory.EnumerateFiles(Path.Combine(Repository.Folder, "docs"), "*.md", SearchOption.AllDirectories),
        ];
        var links =
            from page in pages
            from link in Link().Matches(File.ReadAllText(page))
            where !link.Groups[1].Value.Contains("://", StringComparison.Ordinal)
            select (Page: page, To: link.Groups[1].Value);
        Assert.NotEmpty(links);
        Assert.Empty(links.Where(link => !LeadsSomewhere(link.Page, link.To)).Select(link => $"{Path.GetFileName(link.Page)}: {link.To}"));
    }

    [Fact]
    public void Every_test_that_the_threat_model_names_exists()
    {
        var rules = File.ReadAllText(Path.Combine(Repository.Folder, "docs", "security/threat-model.md")).Split("## Rules", 2)[1];
        var promises = rules + File.ReadAllText(Path.Combine(Repository.Folder, "docs", "security/promises.md"));
        var named = TestName().Matches(promises).Select(match => match.Groups[1].Value).Distinct().ToArray();
        string[] folders = [Path.Combine(Repository.Folder, "tests"), Path.Combine(Repository.Folder, "native", "tests")];
        var sources = string.Concat(
            from folder in folders
            from file in Directory.EnumerateFiles(folder, "*.*", SearchOption.AllDirectories)
            where file.EndsWith(".cs", StringComparison.Ordinal) || file.EndsWith(".c", StringComparison.Ordinal)
            select File.ReadAllText(file)
        );
        Assert.True(named.Length > 100);
        Assert.DoesNotContain(named, name => !Regex.IsMatch(sources, $@"\b{name}\b"));
    }

    private static bool LeadsSomewhere(string page, string to)
    {
        var parts = to.Split('#', 2);
        var target = parts[0].Length == 0 ? page : Path.GetFullPath(parts[0], Path.GetDirectoryName(page)!);
        return parts.Length == 1
            ? Path.Exists(target)
            : File.Exists(target) && File.ReadLines(target).Any(line => line.StartsWith('#') && AnchorOf(line) == parts[1]);
    }

    // GitHub's rule: lower case, hyphens for blanks, and no punctuation.
    private static string AnchorOf(string heading) =>
        new([.. heading.TrimStart('#').Trim().ToLowerInvariant().Replace(' ', '-').Where(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_')]);

    // Class names end in Tests. Method names are several words.
    [GeneratedRegex(@"(?:`|: |\.)([A-Z]\w*(?:Tests|_\w+_\w+))`")]
    private static partial Regex TestName();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();
}
