using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Each type name is unique across all projects.</summary>
public sealed partial class TypeNameTests
{
    // Each project has its own Log. The others are public types of the first release.
    private static readonly string[] Known = ["ApprovedOperation", "ClusterBirth", "KeyTerms", "Log", "QueryOperator", "QuorumService", "Role", "Shape", "Use"];

    [Fact]
    public void No_two_projects_have_a_type_with_the_same_name()
    {
        var shared =
            from project in Directory.GetDirectories(Path.Combine(Repository.Folder, "src"))
            from file in Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
            from match in Declaration().Matches(File.ReadAllText(file))
            group project by match.Groups[1].Value into projects
            where projects.Distinct().Count() > 1
            select projects.Key;
        Assert.Equal(Known, shared.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(
        @"^(?:public|internal)(?: (?:sealed|static|abstract|partial|readonly|ref|unsafe))* (?:record struct|record|class|struct|enum|interface) (\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declaration();
}
