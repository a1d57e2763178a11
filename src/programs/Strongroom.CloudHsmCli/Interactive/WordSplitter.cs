using System.Text;

namespace Strongroom.CloudHsmCli.Interactive;

/// <summary>
/// Splits a line into words as a shell does. Text in quotes belongs to one word. A backslash makes the next character literal. In double
/// quotes it does this only before " and \. On Windows, a backslash is an ordinary character, because paths contain it.
/// </summary>
internal static class WordSplitter
{
    private const int MaxLine = 1 << 16;

    /// <summary>
    /// Whether the line ends with an unescaped backslash. On Windows, it must end with a space and a backslash.
    /// A line that is too long for <see cref="Split"/> never continues.
    /// </summary>
    public static bool ContinuesOnNextLine(string line)
    {
        var trailingBackslashes = line.Length - line.AsSpan().TrimEnd('\\').Length;
        var endsAsOnWindows = line.EndsWith(" \\", StringComparison.Ordinal);
        return line.Length <= MaxLine && (OperatingSystem.IsWindows() ? endsAsOnWindows : trailingBackslashes % 2 == 1);
    }

    public static IReadOnlyList<string> Split(string line)
    {
        if (line.Length > MaxLine)
        {
            throw new CommandRefusedException($"The line is longer than {MaxLine} characters");
        }

        var words = new List<string>();
        var word = new StringBuilder();
        var inWord = false;
        char? quote = null; // the open quotation mark
        for (var i = 0; i < line.Length; i++)
        {
            var letter = line[i];
            // As in a Unix shell, a backslash escapes any character outside quotes, but only " and \ inside "…".
            var canEscape = letter == '\\' && !OperatingSystem.IsWindows() && i + 1 < line.Length;
            var escapesNext = canEscape && (quote is null || (quote == '"' && line[i + 1] is '"' or '\\'));
            if (escapesNext)
            {
                word.Append(line[++i]);
                inWord = true;
            }
            else if (letter == quote)
            {
                quote = null;
            }
            else if (quote is null && (letter is '"' or '\''))
            {
                quote = letter;
                inWord = true;
            }
            else if (quote is not null || !char.IsWhiteSpace(letter))
            {
                word.Append(letter);
                inWord = true;
            }
            else if (inWord)
            {
                words.Add(word.ToString());
                word.Clear();
                inWord = false;
            }
        }

        if (quote is not null)
        {
            throw new CommandRefusedException($"A quotation mark {quote} is not closed");
        }

        if (inWord)
        {
            words.Add(word.ToString());
        }

        return words;
    }
}
