using System.Text;

namespace Strongroom.WebConsole.Markup;

/// <summary>Comma-separated values (RFC 4180) in which spreadsheets find no formula.</summary>
internal static class Csv
{
    /// <summary>Returns UTF-8 with a byte order mark. Without the mark, Excel assumes another encoding.</summary>
    public static byte[] Of(string[] headings, IEnumerable<string[]> rows) =>
        [
            .. Encoding.UTF8.Preamble,
            .. Encoding.UTF8.GetBytes(string.Concat(rows.Prepend(headings).Select(row => string.Join(',', row.Select(Cell)) + "\r\n"))),
        ];

    // OWASP, "CSV Injection". Some spreadsheets skip white space before the sign.
    private static string Cell(string text)
    {
        var isFormula = text is ['\t' or '\r' or '\n', ..] || text.TrimStart() is ['=' or '+' or '-' or '@' or '＝' or '＋' or '－' or '＠', ..];
        return $"\"{(isFormula ? "'" : "")}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
