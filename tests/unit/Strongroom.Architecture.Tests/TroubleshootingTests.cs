using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>docs/reference/messages.md explains messages; each must still be one that a program prints.</summary>
public sealed partial class TroubleshootingTests
{
    private static readonly Lazy<string> Sources = new(() =>
        string.Concat(
            from file in Directory
                .EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
                .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Folder, "native"), "*.c", SearchOption.AllDirectories))
                .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Folder, "tools"), "*.sh"))
            select File.ReadAllText(file)
        )
    );

    public static TheoryData<string> Messages =>
        [
            .. File.ReadLines(Path.Combine(Repository.Folder, "docs", "reference/messages.md"))
                .Select(line => FirstColumn().Match(line))
                .Where(row => row.Success)
                .Select(row => row.Groups[1].Value),
        ];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Each_explained_message_is_in_the_sources(string message) => Assert.Contains(message, Sources.Value, StringComparison.Ordinal);

    [GeneratedRegex("^\\| `([^`]+)` \\|")]
    private static partial Regex FirstColumn();
}
