using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Each test is in a suite of tests/suites.txt, so that none is left out unnoticed.</summary>
public sealed class SuiteTableTests
{
    private static string Tests => Path.Combine(Repository.Folder, "tests");

    public static TheoryData<string> Projects =>
        [
            .. Directory
                .GetDirectories(Tests, "Strongroom.*.Tests", SearchOption.AllDirectories)
                .Select(folder => Path.GetFileName(folder).Split('.')[1])
                .Order(StringComparer.Ordinal),
        ];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Project_has_a_suite_in_each_tier_in_which_it_has_tests(string project)
    {
        var lines = Directory
            .EnumerateFiles(
                Directory.GetDirectories(Tests, $"Strongroom.{project}.Tests", SearchOption.AllDirectories).Single(),
                "*.cs",
                SearchOption.AllDirectories
            )
            .SelectMany(File.ReadLines)
            .Select(line => line.TrimStart())
            .ToArray();
        string[] expected =
            lines.Any(line => line.StartsWith("[assembly: SystemTest(", StringComparison.Ordinal)) ? ["system"]
            : lines.Any(line => line.StartsWith("[SystemTest(", StringComparison.Ordinal)) ? ["quick", "system"]
            : ["quick"];
        if (lines.Any(line => line.StartsWith("[Trait(\"Suite\"", StringComparison.Ordinal)))
        {
            expected = ["platforms", .. expected];
        }

        var rows = Regex.Matches(File.ReadAllText(Path.Combine(Tests, "suites.txt")), $@"^[^#\s]+ +(\w+) .* xunit {project}\b", RegexOptions.Multiline);
        Assert.Equal(expected, rows.Select(row => row.Groups[1].Value).Distinct().Order(StringComparer.Ordinal));
    }
}
