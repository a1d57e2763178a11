using System.Globalization;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Makes text harmless for a terminal. Names, labels and policies come from other people. Control characters in them could erase or forge lines, and
/// invisible characters could reorder or hide text.
/// </summary>
public static class TerminalText
{
    /// <summary>Returns one line: each harmful character becomes a question mark, and a tab becomes a space.</summary>
    public static string Line(string text) => Replace(text, static letter => letter.Value == '\t' ? " " : "?");

    /// <summary>Like <see cref="Line"/>, but keeps line ends and tabs. Use it only if the program itself has made the lines.</summary>
    public static string Lines(string text) => Replace(text.Replace("\r\n", "\n", StringComparison.Ordinal), static letter => KeepLayout(letter) ?? "?");

    /// <summary>Like <see cref="Lines"/>, but indents all lines after the first, so that none can pass for a message of its own.</summary>
    public static string Message(string text)
    {
        var lines = Lines(text).Split('\n');
        var first = Array.FindIndex(lines, line => line.Length > 0);
        return string.Join('\n', lines.Select((line, index) => index > first && line is [not ' ', ..] ? $"  {line}" : line));
    }

    /// <summary>Writes the harmful characters of a JSON text as escapes, so that programs still read the real text.</summary>
    public static string Json(string json) =>
        Replace(json.Replace("\r\n", "\n", StringComparison.Ordinal), static letter =>
            KeepLayout(letter) ?? string.Concat(letter.ToString().Select(unit => $"\\u{(int)unit:X4}"))
        );

    private static string? KeepLayout(Rune letter) => letter.Value is '\n' or '\t' ? letter.ToString() : null;

    private static string Replace(string text, Func<Rune, string> replacementOf)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            return text;
        }

        var result = new StringBuilder(text.Length);
        foreach (var letter in text.EnumerateRunes())
        {
            result.Append(IsHarmful(letter) ? replacementOf(letter) : letter.ToString());
        }

        return result.ToString();
    }

    // The category Format has the bidirectional controls and the characters without a width.
    private static bool IsHarmful(Rune letter) =>
        Rune.GetUnicodeCategory(letter)
            is UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator;
}
