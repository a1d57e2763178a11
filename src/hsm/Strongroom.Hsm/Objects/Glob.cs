namespace Strongroom.Hsm.Objects;

/// <summary>Patterns for bytes. * matches any number of bytes, ? matches one byte. After a backslash the next byte has no special meaning.</summary>
internal static class Glob
{
    private const byte Any = (byte)'*';
    private const byte One = (byte)'?';
    private const byte Escape = (byte)'\\';

    /// <summary>Whether the pattern matches the whole text. The number of steps is at most the product of both lengths.</summary>
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        int inPattern = 0;
        int inText = 0;
        int lastStar = -1;
        int textAtStar = 0;
        while (inText < text.Length)
        {
            if (inPattern < pattern.Length && pattern[inPattern] == Any)
            {
                lastStar = inPattern++;
                textAtStar = inText;
            }
            else if (MatchesByte(pattern, inPattern, text[inText], out int width))
            {
                inPattern += width;
                inText++;
            }
            else if (lastStar >= 0)
            {
                // Let the last star match one more byte. Earlier stars never need to be tried again.
                inPattern = lastStar + 1;
                inText = ++textAtStar;
            }
            else
            {
                return false;
            }
        }

        while (inPattern < pattern.Length && pattern[inPattern] == Any)
        {
            inPattern++;
        }

        return inPattern == pattern.Length;
    }

    // Whether the pattern's element at this position matches one byte. Its width is 2 if it is escaped, else 1.
    private static bool MatchesByte(ReadOnlySpan<byte> pattern, int at, byte value, out int width)
    {
        width = 1;
        if (at >= pattern.Length)
        {
            return false;
        }

        if (pattern[at] == Escape && at + 1 < pattern.Length)
        {
            width = 2;
            return pattern[at + 1] == value;
        }

        return pattern[at] == One || pattern[at] == value;
    }
}
