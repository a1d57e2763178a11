namespace Strongroom.Architecture.Tests;

/// <summary>Style rules that neither the compiler's analysers nor the formatter check.</summary>
public sealed class SourceStyleTests
{
    /// <summary>System first, then by name.</summary>
    [Fact]
    public void Usings_are_in_order()
    {
        var sources = Directory
            .EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Folder, "tests"), "*.cs", SearchOption.AllDirectories))
            .ToArray();
        Assert.True(sources.Length > 500);
        Assert.Empty(sources.Where(source => !IsInOrder(File.ReadLines(source))).Select(source => Path.GetRelativePath(Repository.Folder, source)));
    }

    [Theory]
    [InlineData("using System.Text;\nusing Xunit;", true)]
    [InlineData("using System;\nusing System.Text;\nusing Aaa;\nusing static Aaa.Bbb;", true)]
    [InlineData("using Xunit;\nusing System.Text;", false)]
    [InlineData("using Xunit.Sdk;\nusing Xunit;", false)]
    public void Order_check_detects_unsorted_usings(string source, bool isInOrder) => Assert.Equal(isInOrder, IsInOrder(source.Split('\n')));

    /// <summary>Code that is generated for several classes has no fixed order, but two builds must be identical.</summary>
    [Fact]
    public void A_project_has_one_class_of_log_messages() =>
        Assert.Empty(
            from project in Directory.EnumerateDirectories(Path.Combine(Repository.Folder, "src")).SelectMany(Directory.EnumerateDirectories)
            let classes = Directory
                .EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
                .Where(source => File.ReadAllText(source).Contains("[LoggerMessage(", StringComparison.Ordinal))
                .ToList()
            where classes.Count > 1
            select string.Join(", ", classes)
        );

    private static bool IsInOrder(IEnumerable<string> lines)
    {
        var names = lines
            .TakeWhile(line => !line.StartsWith("namespace ", StringComparison.Ordinal))
            .Where(line =>
                line.StartsWith("using ", StringComparison.Ordinal)
                && !line.StartsWith("using static ", StringComparison.Ordinal)
                && !line.Contains('=', StringComparison.Ordinal)
                && !line.Contains('(', StringComparison.Ordinal)
            )
            .Select(line => line[6..].TrimEnd(';'))
            .ToArray();
        return names.SequenceEqual(
            names
                .OrderBy(name => name != "System" && !name.StartsWith("System.", StringComparison.Ordinal))
                .ThenBy(name => name, StringComparer.OrdinalIgnoreCase)
        );
    }
}
