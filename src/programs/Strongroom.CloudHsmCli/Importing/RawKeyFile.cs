using System.Buffers;
using System.Security.Cryptography;
using System.Text;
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

    /// <param name="keepsText">Whether the user has said that the text itself is the key.</param>
    /// <returns>Notes for the user.</returns>
    /// <exception cref="CommandRefusedException">The file can't be such a key.</exception>
    public static string[] Check(string path, ReadOnlySpan<byte> file, string kind, bool keepsText = false)
    {
        var saved = SavedText.ToUtf8(file);
        try
        {
            // A generic secret can have any bytes and any length.
            if (Lengths.TryGetValue(kind, out var lengths))
            {
                if (!keepsText)
                {
                    RefuseEncodedKey(path, file.Length, saved, lengths);
                }

                RequireLength(path, file.Length, kind, lengths);
            }

            // Nearly all bytes are valid UTF-16, so that encoding counts only for ASCII.
            var isText = IsPrintable(file) || (Ascii.IsValid(saved) && IsPrintable(saved));
            if (!isText)
            {
                return [];
            }

            var lineEnd = saved is [.., (byte)'\n' or (byte)'\r'] ? ", including its line end" : "";
            return
            [
                $"{path} is text, and was not decoded: the key is all its {file.Length} bytes{lineEnd}. If the text encodes the key, delete this key and import the decoded bytes",
            ];
        }
        finally
        {
            CryptographicOperations.ZeroMemory(saved);
        }
    }

    // A random key practically never consists only of these characters.
    private static void RefuseEncodedKey(string path, int size, ReadOnlySpan<byte> saved, int[] lengths)
    {
        var text = saved.Trim(" \t\r\n\"'"u8);
        if (text.Length >= MinKeySize && !text.ContainsAnyExcept(Hexadecimal))
        {
            throw Refusal("hexadecimal digits", "xxd -r -p");
        }

        var digits = text.TrimEnd((byte)'=');
        if (digits.Length * 3 / 4 >= MinKeySize && !digits.ContainsAnyExcept(Base64Digits))
        {
            throw Refusal("Base64", digits.ContainsAny("-_"u8) ? "basenc --base64url -di" : "base64 -di");
        }

        CommandRefusedException Refusal(string form, string decoder)
        {
            var otherwise = lengths.Contains(size) ? $" (or add {KeepText} if your program uses the text as its key)" : "";
            return new($"{path} has {size} bytes, which are {form} and not the key itself. Convert it with: {decoder} {path} > KEY.bin{otherwise}");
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

    // The control characters between these ranges are white space.
    private static bool IsPrintable(ReadOnlySpan<byte> text) =>
        Utf8.IsValid(text) && !text.ContainsAnyInRange((byte)0, (byte)8) && !text.ContainsAnyInRange((byte)14, (byte)31);
}
