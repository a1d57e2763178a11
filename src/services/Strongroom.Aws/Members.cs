using System.Text.Json.Nodes;

namespace Strongroom.Aws;

/// <summary>Reads members of a valid request and writes members of a response.</summary>
public static class Members
{
    public static string Text(this JsonObject input, string name) => input[name]!.GetValue<string>();

    public static string? OptionalText(this JsonObject input, string name) => input[name]?.GetValue<string>();

    public static string[] Texts(this JsonObject input, string name) =>
        input[name] is { } items ? [.. items.AsArray().Select(item => item!.GetValue<string>())] : [];

    /// <summary>Returns the decoded bytes, which the caller must not change. Null if the member is absent.</summary>
    public static byte[]? Blob(this JsonObject input, string name)
    {
        if (input[name]?.AsValue() is not { } blob)
        {
            return null;
        }

        return blob.TryGetValue(out byte[]? decoded) ? decoded : Convert.FromBase64String(blob.GetValue<string>());
    }

    public static int? Number(this JsonObject input, string name) => input[name]?.GetValue<int>();

    public static bool Flag(this JsonObject input, string name) => input[name]?.GetValue<bool>() ?? false;

    /// <summary>Returns a time in the format of AWS JSON 1.1: seconds since 1970.</summary>
    public static JsonValue Seconds(DateTimeOffset time) => JsonValue.Create(time.ToUnixTimeMilliseconds() / 1000.0);

    public static JsonArray Array(IEnumerable<JsonNode> items) => [.. items];

    public static JsonArray TextArray(IEnumerable<string> texts) => Array(texts.Select(text => (JsonNode)text));

    /// <summary>Removes members that are null.</summary>
    public static JsonObject Compact(JsonObject answer)
    {
        for (var i = answer.Count - 1; i >= 0; i--)
        {
            if (answer.GetAt(i).Value is null)
            {
                answer.RemoveAt(i);
            }
        }

        return answer;
    }
}
