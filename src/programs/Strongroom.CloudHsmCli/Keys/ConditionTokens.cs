using System.Text;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>Splits a condition into words, quoted values and signs.</summary>
internal static class ConditionTokens
{
    /// <summary>The first character of a token that was quoted, so that 'and' can be a label.</summary>
    public const char QuotedMarker = '\0';

    private const int MaxLength = 4096;
    private const string Punctuation = "()=!<>,";

    /// <summary>Whether a token is neither a word nor a quoted value.</summary>
    public static bool IsPunctuation(string token) => Punctuation.Contains(token[0], StringComparison.Ordinal);

    public static IReadOnlyList<string> Split(string text)
    {
        if (text.Length > MaxLength)
        {
            throw new CommandRefusedException($"The condition is longer than {MaxLength} characters");
        }

        var tokens = new List<string>();
        var i = 0;
        while (i < text.Length)
        {
            if (char.IsWhiteSpace(text[i]))
            {
                i++;
            }
            else if (text[i] is '\'' or '"')
            {
                tokens.Add(ReadQuoted(text, ref i));
            }
            else if (Punctuation.Contains(text[i], StringComparison.Ordinal))
            {
                var length = text.AsSpan(i) is ['=' or '!' or '<' or '>', '=', ..] ? 2 : 1; // ==, !=, <= or >=
                tokens.Add(text.Substring(i, length));
                i += length;
            }
            else
            {
                var start = i;
                while (i < text.Length && !char.IsWhiteSpace(text[i]) && !Punctuation.Contains(text[i], StringComparison.Ordinal))
                {
                    i++;
                }

                tokens.Add(text[start..i]);
            }
        }

        return tokens;
    }

    // Reads a quoted value and moves `position` past it. A doubled quotation mark stands for a literal one.
    private static string ReadQuoted(string text, ref int position)
    {
        var mark = text[position++];
        var value = new StringBuilder().Append(QuotedMarker);
        for (; position < text.Length; position++)
        {
            if (text[position] != mark)
            {
                value.Append(text[position]);
            }
            else if (position + 1 < text.Length && text[position + 1] == mark)
            {
                value.Append(mark);
                position++; // Skips the second mark.
            }
            else
            {
                position++;
                return value.ToString();
            }
        }

        throw new CommandRefusedException($"A quotation mark {mark} of the condition is not closed");
    }
}
