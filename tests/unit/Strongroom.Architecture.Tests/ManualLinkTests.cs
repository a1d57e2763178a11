using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Pages name only files, headings and tests that exist. Sources name only pages that exist.</summary>
public sealed partial class ManualLinkTests
{
    private static readonly string Manual = Path.Combine(Repository.Folder, "docs");
    private static readonly string[] AllFiles = [.. FilesIn(Repository.Folder)];
    private static readonly string[] Pages = [.. AllFiles.Where(file => Path.GetExtension(file) == ".md")];

    [Fact]
    public void Every_link_has_an_existing_target()
    {
        Assert.NotEmpty(Pages.SelectMany(LinksOf));
        Assert.Empty(from page in Pages from link in LinksOf(page) where !LeadsSomewhere(page, link) select $"{Path.GetFileName(page)}: {link}");
    }

    [Fact]
    public void Every_page_that_a_source_or_script_names_exists()
    {
        var named = (
            from file in AllFiles
            where Path.GetExtension(file) is not (".gz" or ".png")
            from path in PagePath().Matches(File.ReadAllText(file))
            select (File: Path.GetFileName(file), Page: path.Value)
        ).ToArray();
        Assert.NotEmpty(named);
        Assert.DoesNotContain(named, name => !File.Exists(Path.Combine(Repository.Folder, name.Page)));
    }

    [Fact]
    public void Every_page_is_listed_in_the_index_or_in_an_index_that_it_links_to()
    {
        var listed = TargetsOf(Path.Combine(Manual, "README.md")).ToArray();
        var listedBelow = listed.Where(page => Path.GetFileName(page) == "README.md").SelectMany(TargetsOf);
        Assert.Empty(Directory.EnumerateFiles(Manual, "*.md", SearchOption.AllDirectories).Except(listed).Except(listedBelow));

        static IEnumerable<string> TargetsOf(string index) => LinksOf(index).Select(link => TargetOf(index, link)).Append(index);
    }

    [Fact]
    public void Every_class_in_a_tested_by_mark_exists()
    {
        var named = Names(Pages, MarkedClass());
        Assert.NotEmpty(named);
        Assert.Empty(named.Except(Names(AllFiles.Where(file => Path.GetExtension(file) == ".cs"), DeclaredClass())));

        static string[] Names(IEnumerable<string> files, Regex name) =>
            [.. files.SelectMany(file => name.Matches(File.ReadAllText(file))).Select(match => match.Groups[1].Value)];
    }

    [Fact]
    public void Every_test_that_the_threat_model_names_exists()
    {
        var rules = File.ReadAllText(Path.Combine(Repository.Folder, "docs", "internals/promises.md")).Split("## Rules", 2)[1];
        var promises = rules + File.ReadAllText(Path.Combine(Repository.Folder, "docs", "internals/promises.md"));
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

    // Skips build output, and hidden folders such as a deployment in .strongroom.
    private static IEnumerable<string> FilesIn(string folder) =>
        Directory
            .EnumerateDirectories(folder)
            .Where(below => Path.GetFileName(below) is ".ci" or ".devcontainer" or not (['.', ..] or "artifacts" or "bin" or "obj" or "node_modules"))
            .Where(below => !Path.GetFileName(below).StartsWith("build", StringComparison.Ordinal))
            .SelectMany(FilesIn)
            .Concat(Directory.EnumerateFiles(folder));

    private static IEnumerable<string> LinksOf(string page) =>
        Link().Matches(File.ReadAllText(page)).Select(link => link.Groups[1].Value).Where(link => !link.Contains("://", StringComparison.Ordinal));

    private static string TargetOf(string page, string link) =>
        link.StartsWith('#') ? page : Path.GetFullPath(link.Split('#')[0], Path.GetDirectoryName(page)!);

    private static bool LeadsSomewhere(string page, string to)
    {
        var parts = to.Split('#', 2);
        var target = TargetOf(page, to);
        return parts.Length == 1
            ? Path.Exists(target)
            : File.Exists(target) && File.ReadLines(target).Any(line => line.StartsWith('#') && AnchorOf(line) == parts[1]);
    }

    // GitHub's rule: lower case, hyphens for blanks, and no punctuation.
    private static string AnchorOf(string heading) =>
        new([.. heading.TrimStart('#').Trim().ToLowerInvariant().Replace(' ', '-').Where(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_')]);

    // A comment also cites a page of .NET's repository.
    [GeneratedRegex(@"(?<!dotnet/runtime, )\bdocs/[\w/-]+\.md")]
    private static partial Regex PagePath();

    [GeneratedRegex(@"\b(\w+Tests)\b(?<=<!-- tested by:[^>\n]*)")]
    private static partial Regex MarkedClass();

    [GeneratedRegex(@"class (\w+Tests)\b")]
    private static partial Regex DeclaredClass();

    // Class names end in Tests. Method names are several words.
    [GeneratedRegex(@"(?:`|: |\.)([A-Z]\w*(?:Tests|_\w+_\w+))`")]
    private static partial Regex TestName();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();
}
