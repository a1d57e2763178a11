using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>The folders of the HSM module build on each other in one direction.</summary>
public sealed partial class ModuleFolderTests
{
    private static readonly string Module = Path.Combine(Repository.Folder, "src", "hsm", "Strongroom.Hsm");

    // Each folder uses only those before it. Add a new folder to this list. The files outside these folders assemble the module, and only Requests uses them.
    private static readonly string[] Order =
    [
        "Identifiers",
        "Time",
        "Outcomes",
        "Membership",
        "Kms",
        "Users",
        "Objects",
        "Cluster",
        "Keys",
        "Mechanisms",
        "Sessions",
        "Audit",
        "Quorum",
        "Policy",
        "Operations",
        "Mtls",
        "KeyTokens",
        "KeyPartners",
        "Rotation",
        "Lookup",
        "Lifecycle",
        "Authentication",
        "Requests",
        "",
    ];

    [Fact]
    public void Every_folder_is_listed_in_the_dependency_order() =>
        Assert.Equal(
            Order.Order(StringComparer.Ordinal),
            Directory.EnumerateDirectories(Module).Select(folder => Path.GetFileName(folder)!).Except(["bin", "obj"]).Append("").Order(StringComparer.Ordinal)
        );

    [Fact]
    public void No_folder_uses_a_type_of_a_later_folder()
    {
        var files = Directory
            .EnumerateFiles(Module, "*.cs", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Module, path))
            .Where(path => !path.StartsWith("bin", StringComparison.Ordinal) && !path.StartsWith("obj", StringComparison.Ordinal))
            .Select(path =>
                (
                    Path: path,
                    Place: Array.IndexOf(Order, path.Contains('/', StringComparison.Ordinal) ? path[..path.IndexOf('/', StringComparison.Ordinal)] : ""),
                    Code: Code(path)
                )
            )
            .ToArray();
        var places = files
            .SelectMany(file => Declared().Matches(file.Code).Select(type => (Name: type.Groups[1].Value, file.Place)))
            .Distinct()
            .ToLookup(type => type.Name, type => type.Place);
        Assert.True(places.Count > 300, "the types of the module were not found");
        Assert.Empty(
            from file in files
            from name in Used().Matches(file.Code).Select(type => type.Value).Distinct()
            where places.Contains(name) && places[name].Min() > file.Place && Order[file.Place] != "Requests"
            select $"{file.Path} uses {name}"
        );
    }

    // Removes comments and strings, because their words are not type names.
    private static string Code(string path) => Comment().Replace(Text().Replace(File.ReadAllText(Path.Combine(Module, path)), "\"\""), "");

    [GeneratedRegex(
        @"^(?:(?:public|internal|sealed|static|abstract|partial|readonly|ref) )*(?:record struct|record|class|struct|enum|interface) (\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declared();

    // Matches a name where a type is allowed. A member of the same name comes after a dot, or before "=", "," or a brace.
    [GeneratedRegex(@"(?<![.\w])[A-Z]\w+(?=[.<>?)\[(]| \w)")]
    private static partial Regex Used();

    [GeneratedRegex(@"//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"""(?:[^""\\\n]|\\.)*""")]
    private static partial Regex Text();
}
