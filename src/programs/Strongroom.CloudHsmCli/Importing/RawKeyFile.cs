using System.Buffers;
using System.Text.Unicode;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Checks a file whose bytes are to become a key. Text never becomes a key silently: it is refused if it encodes a key of the wanted class, and
/// otherwise gets a note. Many programs do use a text as their key, especially for HMAC.
/// </summary>
internal static class RawKeyFile
{
    public const string KeepText = "--keep-text";

    private const int MinKeySize = 16;

    private static readonly SearchValues<byte> Hexadecimal = SearchValues.Create("0123456789abcdefABCDEF \t\r\n"u8);
    private static readonly SearchValues<byte> Base64Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_"u8);
    private static readonly Dictionary<string, int[]> Lengths = new() { ["aes"] = [16, 24, 32], ["des3"] = [24] };

    /// <summary>Checks that the file can be a key of this kind. Returns a note for the user if it is text.</summary>
    /// <param name="keepsText">Whether the user has said that the text itself is the key.</param>
    /// <exception cref="CommandRefusedException">The file can't be such a key.</exception>
    public static string[] Check(string path, ReadOnlySpan<byte> file, string kind, bool keepsText = false)
    {
        var asUtf8 = SavedText.ToUtf8(file);
        using var clearedOnExit = new ClearedBytes(asUtf8);

        // A generic secret can have any bytes and any length.
        if (Lengths.TryGetValue(kind, out var lengths))
        {
            if (!keepsText)
            {
                RefuseEncodedKey(path, file.Length, asUtf8, lengths);
            }

            RequireLength(path, file.Length, kind, lengths);
        }

        if (!IsText(file.TrimEnd((byte)0), asUtf8.AsSpan().TrimEnd((byte)0)))
        {
            return [];
        }

        var lineEnd = asUtf8 is [.., (byte)'\n' or (byte)'\r'] ? ", including its line end" : "";
        return
        [
            $"{path} is text, and was not decoded: the key is all its {file.Length} bytes{lineEnd}. If the text encodes the key, delete this key and import the decoded bytes",
        ];
    }

    // Refuses a key in hexadecimal or Base64. A random key practically never consists only of those characters.
    private static void RefuseEncodedKey(string path, int fileSize, ReadOnlySpan<byte> asUtf8, int[] lengths)
    {
        var text = asUtf8.TrimEnd((byte)0).Trim(" \t\r\n\"'"u8);
        if (text.Length >= MinKeySize && !text.ContainsAnyExcept(Hexadecimal))
        {
            // xxd can't read UTF-16 or a byte-order mark, so tr must strip those first.
            var isPlainUtf8 = asUtf8.Length == fileSize;
            var decoder = isPlainUtf8 ? $"xxd -r -p {path}" : $"tr -cd 0-9a-fA-F < {path} | xxd -r -p";
            throw Refusal("hexadecimal digits", decoder);
        }

        var digits = text.TrimEnd((byte)'=');
        var decodedSize = digits.Length * 3 / 4;
        if (decodedSize >= MinKeySize && !digits.ContainsAnyExcept(Base64Digits))
        {
            throw Refusal("Base64", digits.ContainsAny("-_"u8) ? $"basenc --base64url -di {path}" : $"base64 -di {path}");
        }

        CommandRefusedException Refusal(string form, string decoder)
        {
            var keepTextHint = lengths.Contains(fileSize) ? $" (or add {KeepText} if your program uses the text as its key)" : "";
            return new($"{path} has {fileSize} bytes, which are {form} and not the key itself. Convert it with: {decoder} > KEY.bin{keepTextHint}");
        }
    }

    private static void RequireLength(string path, int size, string kind, int[] lengths)
    {
        if (!lengths.Contains(size))
        {
            var allowedLengths = lengths.Length > 1 ? $"{string.Join(", ", lengths[..^1])} or {lengths[^1]}" : $"{lengths[^1]}";
            throw new CommandRefusedException($"{path} has {size} bytes; a key of the class {kind} has {allowedLengths}");
        }
    }

    // Random bytes are often valid Latin-1 and nearly always valid UTF-16, so these encodings need more evidence than UTF-8.
    private static bool IsText(ReadOnlySpan<byte> file, ReadOnlySpan<byte> asUtf8)
    {
        var hasUtf16Mark = file is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..];
        if (!hasUtf16Mark && IsPrintable(file) && (Utf8.IsValid(file) || IsLatin1(file)))
        {
            return true;
        }

        // asUtf8 is the file converted to UTF-8. There, the alphabets from Latin to Arabic use only bytes below 0xE0.
        var isAlphabetic = hasUtf16Mark && CountBytesAtLeast(0xE0, asUtf8) == 0;
        var isMostlyAscii = CountBytesAtLeast(0x80, asUtf8) <= asUtf8.Length / 2;
        return IsPrintable(asUtf8) && Utf8.IsValid(asUtf8) && (isAlphabetic || isMostlyAscii);
    }

    // Whether the text is mostly ASCII. One in 14,000 random 16-byte keys also passes, but that only prints a note.
    private static bool IsLatin1(ReadOnlySpan<byte> text)
    {
        var nonAscii = CountBytesAtLeast(0x80, text);
        return nonAscii < text.Length && nonAscii <= Math.Max(2, text.Length / 6);
    }

    private static int CountBytesAtLeast(byte minValue, ReadOnlySpan<byte> text)
    {
        var count = 0;
        foreach (var value in text)
        {
            count += value >= minValue ? 1 : 0;
        }

        return count;
    }

    // Whether the text has no control characters except white space (9 to 13).
    private static bool IsPrintable(ReadOnlySpan<byte> text) =>
        !text.IsEmpty && !text.ContainsAnyInRange((byte)0, (byte)8) && !text.ContainsAnyInRange((byte)14, (byte)31);
}
