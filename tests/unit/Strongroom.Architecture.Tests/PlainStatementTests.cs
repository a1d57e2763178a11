using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Each statement of the source makes one decision, and assigns one variable.</summary>
public sealed partial class PlainStatementTests
{
    [Fact]
    public void Source_has_only_plain_statements()
    {
        var files = Directory.GetFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories);
        var found =
            from file in files
            where !file.EndsWith(".g.cs", StringComparison.Ordinal)
            from statement in FindClever(File.ReadAllText(file))
            select $"{Path.GetFileName(file)}: {statement.Trim()}";

        Assert.True(files.Length > 2000);
        Assert.Equal("", string.Join('\n', found));
    }

    [Theory]
    [InlineData("return a ? 1\n    : b ? 2\n    : 3;", true)]
    [InlineData("return a\n    ? 1\n    : 2;", false)]
    [InlineData("if (Count() is var count && count > 0)", true)]
    [InlineData("if (Count() is > 0 and var count)", true)]
    [InlineData("if (Find() is { } found)", false)]
    [InlineData("    var (name, size) = (key.Name, 0);", true)]
    [InlineData("    (_name, _size) = (name, size);", true)]
    [InlineData("    public Key(string name) => (_name, _size) = (name, 0);", true)]
    [InlineData("    var (name, size) = Describe(key);", false)]
    [InlineData("    (first, second) = (second, first);", false)]
    [InlineData("    private const int Low = 1,\n        High = 2;", true)]
    [InlineData("    Log(\"it is var x\"); // and var y", false)]
    public void Check_finds_clever_statements(string code, bool isClever) => Assert.Equal(isClever, FindClever(code).Any());

    private static IEnumerable<string> FindClever(string source)
    {
        var code = Swap().Replace(TextOrComment().Replace(source, ""), "");
        Regex[] rules = [ChainedCondition(), VarPattern(), TupleAssignment(), SeveralDeclarations()];
        return rules.SelectMany(rule => rule.Matches(code)).Select(match => match.Value);
    }

    // The formatter begins each further condition of a chain with a colon.
    [GeneratedRegex(@"^ +: [^(\[\n]*(\([^?\n]*\))?[^(\[\n]* \? ", RegexOptions.Multiline)]
    private static partial Regex ChainedCondition();

    [GeneratedRegex(@"\b(is|and) var\b.*")]
    private static partial Regex VarPattern();

    [GeneratedRegex(@"\([^()\n]+, [^()\n]+\) = \((?![\w.<>\[\]?]+\)|.* switch\n).*")]
    private static partial Regex TupleAssignment();

    [GeneratedRegex(@"^ +(?!var )(\w+ )*[\w<>\[\]?]+ \w+( = [^\n(){}\[\]]+)?,\n +\w+( = [^\n]+)?;", RegexOptions.Multiline)]
    private static partial Regex SeveralDeclarations();

    [GeneratedRegex(@"\(([\w.]+), ([\w.]+)\) = \(\2, \1\)")]
    private static partial Regex Swap();

    [GeneratedRegex(@"""(?:[^""\\\n]|\\.)*""|//.*")]
    private static partial Regex TextOrComment();
}
