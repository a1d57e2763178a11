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
        var line = (error.LineNumber ?? 0) + 1;
        return new JsonException(
            string.Create(CultureInfo.InvariantCulture, $"line {line}: {Cause(error)}"),
            error.Path,
            error.LineNumber,
            error.BytePositionInLine,
            error
        );
    }

    private static string Cause(JsonException error)
    {
        var names = Quoted().Matches(error.Message).Select(name => name.Groups[1].Value).ToArray();
        var member = error.Path?.TrimStart('$', '.') is { Length: > 0 } path ? $"\"{path}\"" : "the file";
        return error.Message switch
        {
            var text when text.Contains("could not be mapped", StringComparison.Ordinal) => $"unknown member \"{names[0]}\"",
            var text when text.Contains("missing required", StringComparison.Ordinal) => $"\"{names[^1]}\" is missing",
            var text when text.Contains("null values", StringComparison.Ordinal) => $"{member} can't be null",
            var text when text.Contains("could not be converted", StringComparison.Ordinal) => $"{member} has a value of the wrong type",
            var text when text.Contains("does not contain any JSON", StringComparison.Ordinal) => "the file is empty",
            var text when text.Contains("should be closed", StringComparison.Ordinal) || text.Contains("end of data", StringComparison.Ordinal) =>
                "the file ends before its last } or ]",
            var text => $"not valid JSON: {Position().Split(text)[0].TrimEnd('.')}",
        };
    }

    [GeneratedRegex("'([^']+)'")]
    private static partial Regex Quoted();

    [GeneratedRegex(" (Path|LineNumber): ")]
    private static partial Regex Position();
}
