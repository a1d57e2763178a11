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

    // Both allow zeros, so that digits in UTF-16 without a byte-order mark don't become a key.
    private static readonly SearchValues<byte> Hexadecimal = SearchValues.Create("0123456789abcdefABCDEF \t\r\n\0"u8);
    private static readonly SearchValues<byte> Base64Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_\0"u8);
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

        if (!IsText(asUtf8.AsSpan().TrimEnd((byte)0)))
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
        var text = asUtf8.Trim(" \t\r\n\"'\0"u8);
        if (text.Length - text.Count((byte)0) >= MinKeySize && !text.ContainsAnyExcept(Hexadecimal))
        {
            // xxd can't read UTF-16 or a byte-order mark, so tr must strip those first.
            var isPlainUtf8 = asUtf8.Length == fileSize && !text.Contains((byte)0);
            var decoder = isPlainUtf8 ? $"xxd -r -p {path}" : $"tr -cd 0-9a-fA-F < {path} | xxd -r -p";
            throw Refusal("hexadecimal digits", decoder);
        }

        var digits = text.TrimEnd("=\0"u8);
        var decodedSize = (digits.Length - digits.Count((byte)0)) * 3 / 4;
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

    // Whether the bytes are UTF-8 without control characters, except white space (9 to 13).
    private static bool IsText(ReadOnlySpan<byte> text) =>
        !text.IsEmpty && Utf8.IsValid(text) && !text.ContainsAnyInRange((byte)0, (byte)8) && !text.ContainsAnyInRange((byte)14, (byte)31);
}
