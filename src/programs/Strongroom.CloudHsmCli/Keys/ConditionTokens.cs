using System.Text;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>Splits a condition into words, quoted values and signs.</summary>
internal static class ConditionTokens
{
    /// <summary>The first character of a token that was quoted, so that 'and' can be a label.</summary>
    public const char Quoted = '\0';

    private const int MaxLength = 4096;
    private const string Signs = "()=!<>,";

    /// <summary>Whether a token is neither a word nor a quoted value.</summary>
    public static bool IsSign(string token) => Signs.Contains(token[0], StringComparison.Ordinal);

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
            else if (Signs.Contains(text[i], StringComparison.Ordinal))
            {
                var isTwoSigns = (text[i] is '=' or '!' or '<' or '>') && text.AsSpan(i + 1).StartsWith('=');
                var length = isTwoSigns ? 2 : 1;
                tokens.Add(text.Substring(i, length));
                i += length;
            }
            else
            {
                var start = i;
                while (i < text.Length && !char.IsWhiteSpace(text[i]) && !Signs.Contains(text[i], StringComparison.Ordinal))
                {
                    i++;
                }

                tokens.Add(text[start..i]);
            }
        }

        return tokens;
    }

    // Two quotation marks within a quoted value mean one quotation mark.
    private static string ReadQuoted(string text, ref int at)
    {
        var mark = text[at++];
        var value = new StringBuilder().Append(Quoted);
        for (; at < text.Length; at++)
        {
            if (text[at] != mark)
            {
                value.Append(text[at]);
            }
            else if (at + 1 < text.Length && text[at + 1] == mark)
            {
                value.Append(text[at++]);
            }
            else
            {
                at++;
                return value.ToString();
            }
        }

        throw new CommandRefusedException($"A quotation mark {mark} of the condition is not closed");
    }
}
