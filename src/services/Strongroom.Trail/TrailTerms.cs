namespace Strongroom.Trail;

/// <summary>Search terms: the start of each piece of a caller, key, operation or request id, ignoring case.</summary>
/// <remarks>They are hashes, so a search must still check each event that has them.</remarks>
public static class TrailTerms
{
    /// <summary>The term of a refused call.</summary>
    public const ulong Failure = 1;

    /// <summary>The term of a management event.</summary>
    public const ulong Change = 2;

    /// <summary>Longer pieces are cut, so that the beginning of a key's id finds the key.</summary>
    public const int Length = 12;

    /// <summary>Returns the search term for a name, id or ARN: the hash of its last segment.</summary>
    public static ulong Of(string text)
    {
        var lastSegment = text[(text.AsSpan().LastIndexOfAny(':', '/') + 1)..];
        return Hash(System.Text.Encoding.UTF8.GetBytes(lastSegment));
    }

    /// <summary>Adds the terms of a line, and returns its eventTime.</summary>
    /// <remarks>Members count at any depth. So JSON that a caller sent can add terms, but can't hide any.</remarks>
    internal static ReadOnlySpan<byte> Collect(ReadOnlySpan<byte> line, List<ulong> terms)
    {
        ReadOnlySpan<byte> time = [];
        if (TrailLines.IsManagement(line))
        {
            terms.Add(Change);
        }

        // Visit each member whose value is a text. `before` ends with the member's name.
        for (var at = line.IndexOf("\":\""u8); at >= 0; at = line.IndexOf("\":\""u8))
        {
            var before = line[..at];
            line = line[(at + 3)..];
            if (before.EndsWith("\"errorCode"u8))
            {
                terms.Add(Failure);
            }
            else if (time.IsEmpty && before.EndsWith("\"eventTime"u8))
            {
                time = line[..Math.Max(0, line.IndexOf((byte)'"'))];
            }
            else if (IsIndexed(before))
            {
                AddPieces(line[..Math.Max(0, line.IndexOf((byte)'"'))], terms); // The writers escape a quotation mark as \u0022.
            }
        }

        return time;
    }

    // Whether the text ends with the name of an indexed member. Its last letter selects the names to compare.
    private static bool IsIndexed(ReadOnlySpan<byte> name) =>
        name.Length > 0
        && (char)name[^1] switch
        {
            'n' => name.EndsWith("\"arn"u8),
            'N' => name.EndsWith("\"ARN"u8),
            'd' => name.EndsWith("\"keyId"u8) || name.EndsWith("\"accessKeyId"u8),
            'D' => name.EndsWith("\"requestID"u8) || name.EndsWith("\"eventID"u8),
            'r' => name.EndsWith("\"standsFor"u8),
            'e' => name.EndsWith("\"eventName"u8),
            'y' => name.EndsWith("\"invokedBy"u8) || name.EndsWith("\"sourceIdentity"u8),
            _ => false,
        };

    private static void AddPieces(ReadOnlySpan<byte> value, List<ulong> terms)
    {
        foreach (var piece in value.SplitAny(":/"u8))
        {
            terms.Add(Hash(value[piece]));
        }
    }

    // FNV-1a of the piece's beginning, ignoring case. It stops at the first character that JSON may escape.
    private static ulong Hash(ReadOnlySpan<byte> piece)
    {
        var hash = 14695981039346656037;
        for (var at = 0; at < piece.Length && at < Length && IsNeverEscaped((char)piece[at]); at++)
        {
            hash = (hash ^ (byte)(piece[at] | 0x20)) * 1099511628211;
        }

        return hash;

        static bool IsNeverEscaped(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_';
    }
}
