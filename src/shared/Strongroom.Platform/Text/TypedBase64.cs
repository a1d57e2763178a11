namespace Strongroom.Files;

/// <summary>
/// Decodes base64 that a person or another program wrote. The unused bits of its last character may be set (RFC 4648, 3.5), which
/// <see cref="Convert.FromBase64String"/> refuses. A user's data can depend on such a text, for example on the context of a derived key.
/// </summary>
public static class TypedBase64
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <exception cref="FormatException">The text is not base64.</exception>
    public static byte[] Decode(string text)
    {
        var last = text.AsSpan().LastIndexOfAnyExcept("= \t\r\n");
        var padding = text.AsSpan(last + 1).Count('=');
        var value = last < 0 ? -1 : Alphabet.IndexOf(text[last], StringComparison.Ordinal);
        var unusedBits = padding switch
        {
            1 => 0b11,
            2 => 0b1111,
            _ => 0,
        };
        if (value < 0 || (value & unusedBits) == 0)
        {
            return Convert.FromBase64String(text);
        }

        var corrected = text.ToCharArray();
        try
        {
            corrected[last] = Alphabet[value & ~unusedBits];
            return Convert.FromBase64CharArray(corrected, 0, corrected.Length);
        }
        finally
        {
            Array.Clear(corrected);
        }
    }
}
