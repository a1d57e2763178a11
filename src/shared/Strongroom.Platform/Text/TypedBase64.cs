namespace Strongroom.Files;

/// <summary>
/// Decodes base64 that a person or another program wrote. The unused bits of its last character may be set (RFC 4648, 3.5), which
/// <see cref="Convert.FromBase64String"/> refuses. A user's data can depend on such a text, for example on the context of a derived key.
/// </summary>
public static class TypedBase64
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>Decodes the text, and ignores the unused bits of its last character.</summary>
    /// <exception cref="FormatException">The text is not base64.</exception>
    public static byte[] Decode(string text)
    {
        var lastIndex = text.AsSpan().LastIndexOfAnyExcept("= \t\r\n");
        var padding = text.AsSpan(lastIndex + 1).Count('=');
        var lastDigit = lastIndex < 0 ? -1 : Alphabet.IndexOf(text[lastIndex], StringComparison.Ordinal);
        var unusedBits = padding switch
        {
            1 => 0b11,
            2 => 0b1111,
            _ => 0,
        };
        if (lastDigit < 0 || (lastDigit & unusedBits) == 0)
        {
            return Convert.FromBase64String(text);
        }

        var corrected = text.ToCharArray();
        try
        {
            corrected[lastIndex] = Alphabet[lastDigit & ~unusedBits];
            return Convert.FromBase64CharArray(corrected, 0, corrected.Length);
        }
        finally
        {
            Array.Clear(corrected);
        }
    }
}
