namespace Strongroom.KeyFiles;

/// <summary>Removes comments from JSON. Utf8JsonReader can't skip a comment between a name and its colon.</summary>
internal static class JsonComments
{
    /// <summary>Overwrites comments with spaces, so that no secret is copied and errors keep their positions.</summary>
    public static void Blank(Span<byte> json)
    {
        var isInString = false;
        for (var at = 0; at < json.Length; at++)
        {
            if (json[at] == '"')
            {
                isInString = !isInString;
            }
            else if (json[at] == '\\')
            {
                at++; // skips the escaped character
            }
            else if (!isInString)
            {
                var length = CommentLength(json[at..]);
                if (length < 0)
                {
                    return; // The comment never ends, so the parser reports it.
                }

                foreach (ref var letter in json.Slice(at, length))
                {
                    letter = letter == '\n' ? letter : (byte)' ';
                }
            }
        }
    }

    // Returns 0 if no comment begins here, and -1 if it never ends.
    private static int CommentLength(ReadOnlySpan<byte> text)
    {
        if (text.StartsWith("//"u8))
        {
            var end = text.IndexOfAny("\r\n"u8);
            return end < 0 ? text.Length : end;
        }

        if (text.StartsWith("/*"u8))
        {
            var end = text[2..].IndexOf("*/"u8);
            return end < 0 ? -1 : end + 4;
        }

        return 0;
    }
}
