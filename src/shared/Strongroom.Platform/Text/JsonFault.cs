using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Strongroom.Files;

/// <summary>Explains errors in JSON files. The library's own messages contain names of .NET types, and count lines from zero.</summary>
internal static partial class JsonFault
{
    /// <summary>Returns the same error with a message such as <c>line 3: unknown member "hsmz"</c>.</summary>
    public static JsonException Explain(JsonException error, string text)
    {
        var repeated = error.Message.StartsWith("Duplicate", StringComparison.Ordinal) ? FindRepeatedMember(text) : null;
        var (line, cause) = repeated ?? (error.LineNumber ?? 0, DescribeCause(error));
        return new JsonException(string.Create(CultureInfo.InvariantCulture, $"line {line + 1}: {cause}"), error.Path, line, error.BytePositionInLine, error);
    }

    // The library's message has no line, and shortens or omits the name.
    private static (long Line, string Cause)? FindRepeatedMember(string text)
    {
        var utf8 = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(utf8, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        Stack<HashSet<string>> openObjects = [];
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.StartObject)
            {
                openObjects.Push([]);
            }
            else if (reader.TokenType == JsonTokenType.EndObject)
            {
                openObjects.Pop();
            }
            else if (reader.TokenType == JsonTokenType.PropertyName && !openObjects.Peek().Add(reader.GetString()!))
            {
                var line = utf8.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n');
                return (line, $"the member \"{reader.GetString()}\" is given twice; keep only one");
            }
        }

        return null;
    }

    private static string DescribeCause(JsonException error)
    {
        var quoted = Quoted().Matches(error.Message).Select(name => name.Groups[1].Value).ToArray();
        var member = error.Path?.TrimStart('$', '.') is { Length: > 0 } path ? $"\"{path}\"" : "the file";
        bool Says(string words) => error.Message.Contains(words, StringComparison.Ordinal);
        return error.Message switch
        {
            _ when Says("could not be mapped") => $"unknown member \"{quoted[0]}\"",
            _ when Says("missing required") => $"\"{quoted[^1]}\" is missing",
            _ when Says("null values") => $"{member} can't be null",
            _ when Says("could not be converted") => $"{member} has a value of the wrong type",
            _ when Says("does not contain any JSON") => "the file is empty",
            _ when Says("should be closed") || Says("end of data") => "the file ends before its last } or ]",
            var text => $"not valid JSON: {Position().Split(text)[0].TrimEnd('.')}",
        };
    }

    [GeneratedRegex("'([^']+)'")]
    private static partial Regex Quoted();

    [GeneratedRegex(" (Path|LineNumber): ")]
    private static partial Regex Position();
}
