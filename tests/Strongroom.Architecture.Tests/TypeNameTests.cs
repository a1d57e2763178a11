using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Each type name is unique, within a project and across all projects.</summary>
public sealed partial class TypeNameTests
{
    // Each project has its own Log. The others are public types of the first release.
    private static readonly string[] Known = ["ApprovedOperation", "ClusterBirth", "KeyTerms", "Log", "QueryOperator", "QuorumService", "Role", "Shape", "Use"];

    [Fact]
    public void No_two_types_have_the_same_name()
    {
        var shared =
            from project in Directory.GetDirectories(Path.Combine(Repository.Folder, "src"))
            from file in Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
            let text = File.ReadAllText(file)
            from match in Declaration().Matches(text)
            group (project, NamespaceLine().Match(text).Value) by match.Groups[1].Value into places
            where places.Distinct().Count() > 1 // The parts of a partial type have the same project and namespace.
            select places.Key;
        Assert.Equal(Known, shared.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(
        @"^(?:public|internal)(?: (?:sealed|static|abstract|partial|readonly|ref|unsafe))* (?:record struct|record|class|struct|enum|interface) (\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^namespace [\w.]+", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();
}
