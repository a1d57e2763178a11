using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Platform.Tests.Text;

/// <summary>JSON files as people write them, with typical mistakes.</summary>
public sealed class SavedJsonTests
{
    [Theory]
    [InlineData("{\"name\":\"a\",\"list\":[1,2]}")]
    [InlineData("// why\n{ \"name\": \"a\", /* two */ \"list\": [1, 2,], }\r\n")]
    public void Read_accepts_comments_and_trailing_commas(string text)
    {
        var read = SavedJson.Parse(text, SampleJson.Default.Sample)!;
        Assert.Equal(("a", 2), (read.Name, read.List!.Length));
        Assert.Equal("a", (string?)SavedJson.ParseNode(text)!["name"]);
    }

    [Theory]
    [InlineData("{\"name\":\"a\",\n\"nme\":1}", "line 2: unknown member \"nme\"")]
    [InlineData("{\n\n\"list\":[]}", "line 3: \"name\" is missing")]
    [InlineData("{\"name\":null}", "line 1: \"name\" can't be null")]
    [InlineData("{\"name\":\"a\",\n\"list\":[1,\"x\"]}", "line 2: \"list[1]\" has a value of the wrong type")]
    [InlineData("", "line 1: the file is empty")]
    [InlineData("{\"name\":\"a\"\n", "line 2: the file ends before its last } or ]")]
    [InlineData("{\"name\":\"a\"\n\"list\":[]}", "line 2: not valid JSON: '\"' is invalid after a value. Expected either ',', '}', or ']'")]
    public void Errors_contain_the_line_and_the_member(string text, string message) =>
        Assert.Equal(message, Assert.Throws<JsonException>(() => SavedJson.Parse(text, SampleJson.Default.Sample)).Message);

    [Theory]
    [InlineData("{\"name\":\"a\",\n\"name\":\"a\"}", 2, "name")]
    [InlineData("{\"name\":\"a\", // why\r\n\"list\":[],\r\n\"n\\u0061me\":\"b\",}", 3, "name")]
    [InlineData("{\"name\":\"a\",\"map\":{\"name\":1,\"wrap_with_trusted\":1,\n\"wrap_with_trusted\":2}}", 2, "wrap_with_trusted")]
    public void Repeated_member_is_refused_by_name(string text, int line, string member)
    {
        var message = $"line {line}: the member \"{member}\" is given twice; keep only one";
        Assert.Equal(message, Assert.Throws<JsonException>(() => SavedJson.Parse(text, SampleJson.Default.Sample)).Message);
        Assert.Equal(message, Assert.Throws<JsonException>(() => SavedJson.ParseNode(text)).Message);
    }

    [Fact]
    public void Read_refuses_other_encodings()
    {
        var path = Path.GetTempFileName();
        File.WriteAllBytes(path, Encoding.Latin1.GetBytes("{\"name\":\"Prüfung\"}"));
        Assert.Contains(
            "Save it as UTF-8",
            Assert.Throws<JsonException>(() => SavedJson.Read(path, SampleJson.Default.Sample)).Message,
            StringComparison.Ordinal
        );
        File.Delete(path);
    }
}

internal sealed record Sample
{
    public required string Name { get; init; }

    public int[]? List { get; init; }

    public Dictionary<string, int>? Map { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(Sample))]
internal sealed partial class SampleJson : JsonSerializerContext;
