namespace Strongroom.KeyFiles;

/// <summary>Restores PEM blocks that are written as strings, as in JSON and .env files. PEM has no backslash, so each one begins an escape.</summary>
internal static class QuotedPem
{
    private const string Begin = "-----BEGIN ";
    private const string End = "-----END ";
    private const string Dashes = "-----";

    // Besides line ends, some writers of JSON escape the three signs of Base64. Java properties escape "=" and ":".
    private static readonly (string Escape, char Meaning)[] Escapes =
    [
        (@"\n", '\n'),
        (@"\r", '\r'),
        (@"\/", '/'),
        (@"\u002B", '+'),
        (@"\u003D", '='),
        (@"\=", '='),
        (@"\:", ':'),
    ];

    /// <summary>Unescapes the quoted PEM blocks in place, so that no copy of a secret remains.</summary>
    public static void Unquote(Span<char> text)
    {
        while (TryFindBlock(text, out var start, out var end))
        {
            var block = text[start..end];
            var followsQuoteOrName = text[..start] is [.., '"' or '\'' or '`' or '=' or ':'];
            if (block.Contains('\\') || followsQuoteOrName)
            {
                Unescape(block);
                ReplaceWithLineFeed(text, start - 1);
                ReplaceWithLineFeed(text, end);
            }

            text = text[end..];
        }
    }

    private static bool TryFindBlock(ReadOnlySpan<char> text, out int start, out int end)
    {
        start = text.IndexOf(Begin);
        end = 0;
        foreach (var mark in (ReadOnlySpan<string>)[Begin, End, Dashes]) // The block ends after the third mark.
        {
            var distance = text[end..].IndexOf(mark);
            if (distance < 0)
            {
                return false;
            }

            end += distance + mark.Length;
        }

        return true;
    }

    // PemEncoding needs white space around a block. A dash belongs to another block and stays.
    private static void ReplaceWithLineFeed(Span<char> text, int at)
    {
        if (at >= 0 && at < text.Length && text[at] != '-')
        {
            text[at] = '\n';
        }
    }

    private static void Unescape(Span<char> block)
    {
        var written = 0;
        var read = 0;
        while (read < block.Length)
        {
            // Java properties continue a line after a backslash, and ignore the next line's indentation.
            if (block[read..] is ['\\', '\r' or '\n', ..])
            {
                var continuation = block[(read + 1)..].TrimStart();
                read = block.Length - continuation.Length;
                continue;
            }

            var (character, length) = ReadCharacter(block[read..]);
            block[written++] = character;
            read += length;
        }

        block[written..].Fill('\n'); // The block has become shorter.
    }

    // Returns the first character after unescaping, and the length of its spelling in the text.
    private static (char Character, int Length) ReadCharacter(ReadOnlySpan<char> text)
    {
        // In a string that was quoted twice, each escape begins with two backslashes.
        var extraBackslash = text is ['\\', '\\', ..] ? 1 : 0;
        foreach (var (escape, meaning) in Escapes)
        {
            if (text[extraBackslash..].StartsWith(escape, StringComparison.OrdinalIgnoreCase))
            {
                return (meaning, extraBackslash + escape.Length);
            }
        }

        return (text[0], 1);
    }
}
