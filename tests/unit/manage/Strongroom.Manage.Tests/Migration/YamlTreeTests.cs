using System.Text.Json.Nodes;
using Strongroom.Migration.LocalKms;

namespace Strongroom.Manage.Tests.Migration;

public sealed class YamlTreeTests
{
    [Theory]
    [InlineData("# nothing", "null")]
    [InlineData("---\n# nothing\n---\na: 1\n---\n", """{"a": "1"}""")]
    [InlineData("---\na: 1\n...\n", """{"a": "1"}""")]
    [InlineData("{ a: &x 1, b: *x }", """{"a": "1", "b": "1"}""")]
    [InlineData("a: { b: &x one, c: &y 'two' }\nd: [*x, *y]", """{"a": {"b": "one", "c": "two"}, "d": ["one", "two"]}""")]
    [InlineData("a: &x [1, 2]\nb: *x", """{"a": ["1", "2"], "b": ["1", "2"]}""")]
    [InlineData("a: &x { b: 1, c: 2 }\nd:\n  c: 3\n  <<: *x", """{"a": {"b": "1", "c": "2"}, "d": {"b": "1", "c": "3"}}""")]
    [InlineData("<<: [{ a: 1 }, { a: 2, b: 2 }]", """{"a": "1", "b": "2"}""")]
    [InlineData("a: ~\nb: null\nc: 'null'\nd: # nothing\ne: 007", """{"a": null, "b": null, "c": "null", "d": null, "e": "007"}""")]
    public void Parse_resolves_aliases_merge_keys_and_nulls(string yaml, string json) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(json), YamlTree.Parse(yaml)));

    [Theory]
    [InlineData("a: 1\nb: *x", "line 2 has an alias")]
    [InlineData("a: &x [*x]", "line 1 has an alias")]
    [InlineData("a: 1\na: 2", "line 2 repeats the name \"a\"")]
    [InlineData("<<: { a: 1 }\n<<: { a: 2 }", "line 2 repeats the name \"<<\"")]
    [InlineData("a: 1\n<<: text", "line 2 must merge mappings")]
    [InlineData("a: 1\n---\nb: 2", "line 2 begins a second YAML document")]
    [InlineData("---\na: 1\n...\n---\n---\nb: 2", "line 5 begins a second YAML document")]
    [InlineData("a: 1\n...\nb: 2", "YAML")]
    [InlineData("[a]\n[b]", "YAML")]
    [InlineData("{ a: 1 b: 2 }", "not valid YAML")]
    [InlineData("a: &x [[[[[[[[[[1]]]]]]]]]]\nb: [[[[[[[[[[*x]]]]]]]]]]", "line 2 is nested too deeply")]
    public void Parse_names_the_line_of_a_mistake(string yaml, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => YamlTree.Parse(yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public void Parse_refuses_aliases_that_make_a_huge_tree()
    {
        var levels = Enumerable.Range(1, 9).Select(level => $"a{level}: &a{level} [{string.Join(", ", Enumerable.Repeat($"*a{level - 1}", 10))}]");
        var yaml = string.Join('\n', levels.Prepend($"a0: &a0 {new string('x', 10_000)}"));

        Assert.Contains("too large", Assert.Throws<FormatException>(() => YamlTree.Parse(yaml)).Message, StringComparison.Ordinal);
    }
}
