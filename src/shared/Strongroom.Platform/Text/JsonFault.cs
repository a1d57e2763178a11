using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Strongroom.Files;

/// <summary>Explains errors in JSON files. The library's own messages contain names of .NET types, and count lines from zero.</summary>
internal static partial class JsonFault
{
    /// <summary>Returns the same error with a message such as <c>line 3: unknown member "hsmz"</c>.</summary>
    public static JsonException Explain(JsonException error)
    {
        var message = string.Create(CultureInfo.InvariantCulture, $"line {(error.LineNumber ?? 0) + 1}: {DescribeCause(error)}");
        return new JsonException(message, error.Path, error.LineNumber, error.BytePositionInLine, error);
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
