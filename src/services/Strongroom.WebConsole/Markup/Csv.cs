using System.Text;
using System.Text.RegularExpressions;

namespace Strongroom.WebConsole.Markup;

/// <summary>Comma-separated values (RFC 4180) in which spreadsheets find no formula.</summary>
internal static partial class Csv
{
    /// <summary>Returns UTF-8 with a byte order mark. Without the mark, Excel assumes another encoding.</summary>
    public static byte[] Of(string[] headings, IEnumerable<string[]> rows) => [.. Encoding.UTF8.Preamble, .. Rows(rows.Prepend(headings))];

    /// <summary>Returns rows that continue a file.</summary>
    public static byte[] Rows(IEnumerable<string[]> rows) =>
        Encoding.UTF8.GetBytes(string.Concat(rows.Select(row => string.Join(',', row.Select(QuoteCell)) + "\r\n")));

    // A leading apostrophe stops a spreadsheet from running a cell as a formula (OWASP, "CSV Injection").
    // Some spreadsheets ignore spaces before a formula's first character.
    private static string QuoteCell(string text)
    {
        var isFormula = text is ['\t' or '\r' or '\n', ..] || text.TrimStart() is ['=' or '+' or '-' or '@' or '＝' or '＋' or '－' or '＠', ..];
        var escaped = LaterFormula().Replace(text, "'").Replace("\"", "\"\"", StringComparison.Ordinal);
        return isFormula ? $"\"'{escaped}\"" : $"\"{escaped}\"";
    }

    // A spreadsheet that expects another separator ignores our quotation marks, and begins a cell after each of its own separators.
    [GeneratedRegex("(?<=[;|\\t\\r\\n])(?=[\\s\"]{0,100}[-=+@＝＋－＠])|(?<=[;|\\t\\r\\n])(?=[\\s\"]{101})")]
    private static partial Regex LaterFormula();
}
