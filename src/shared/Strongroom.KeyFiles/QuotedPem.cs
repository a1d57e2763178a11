namespace Strongroom.KeyFiles;

/// <summary>Restores PEM blocks that are written as strings in JSON and .env files. <see cref="PemEncoding"/> ignores the added white space.</summary>
internal static class QuotedPem
{
    // Both texts of a row have the same length. Some writers of JSON also escape the three signs of Base64.
    private static readonly (string Written, string Meant)[] Spellings =
    [
        (@"\n", "\r\n"),
        (@"\r", "  "),
        (@"\/", " /"),
        (@"\u002B", "     +"),
        (@"\u003D", "     ="),
        .. "\"'`=:".Select(before => ($"{before}-----BEGIN ", "\n-----BEGIN ")),
        .. "\"'`".Select(quote => ($"-----{quote}", "-----\n")),
    ];

    /// <summary>Changes the text in place, so that no copy of a secret remains.</summary>
    public static void Unquote(Span<char> text)
    {
        if (text.IndexOf("-----BEGIN ") < 0)
        {
            return; // The MAC of a PuTTY file covers its comment, which can contain a backslash.
        }

        foreach (var (written, meant) in Spellings)
        {
            var rest = text;
            while (((ReadOnlySpan<char>)rest).IndexOf(written, StringComparison.OrdinalIgnoreCase) is int at and >= 0)
            {
                rest = rest[at..];
                meant.CopyTo(rest);
            }
        }
    }
}
