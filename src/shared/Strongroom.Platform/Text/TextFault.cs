using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Strongroom.Files;

/// <summary>
/// Finds the first bytes of a file that its encoding does not allow, and the encoding in which the file was probably saved. .NET would
/// replace such bytes by default. This would silently change names and passwords, and for example the <c>Deny</c> of a policy would never
/// match.
/// </summary>
internal static class TextFault
{
    /// <summary>Returns what is wrong with a text, or null if it is valid.</summary>
    /// <param name="saved">the bytes of the file; the message only quotes the first wrong one</param>
    public static string? Find(ReadOnlySpan<byte> saved)
    {
        if (saved is [0xFF, 0xFE, 0, 0, ..] or [0, 0, 0xFE, 0xFF, ..])
        {
            return "it is UTF-32. Save it as UTF-8 and try again.";
        }

        var (encoding, bomLength) = SavedText.EncodingOf(saved);
        var text = saved[bomLength..];
        if (encoding is not UTF8Encoding)
        {
            return FindUtf16Fault(text, encoding);
        }

        return Utf8.IsValid(text) ? null : DescribeInvalidUtf8(text);
    }

    private static string DescribeInvalidUtf8(ReadOnlySpan<byte> text)
    {
        var at = 0;
        while (Rune.DecodeFromUtf8(text[at..], out _, out var length) == OperationStatus.Done)
        {
            at += length;
        }

        // These five bytes are not used by Windows-1252, but are letters in the code pages of DOS.
        var likelyEncoding = text[at] is 0x81 or 0x8D or 0x8F or 0x90 or 0x9D ? "a DOS code page" : "Windows-1252 (\"ANSI\")";
        var wrongByte = $"byte 0x{text[at]:X2} {DescribePosition(Encoding.UTF8.GetString(text[..at]))}";
        return text.Contains((byte)0)
            ? $"it is not a text: it contains zero bytes, and {wrongByte} is not UTF-8."
            : $"{wrongByte} is not UTF-8. It was probably saved in {likelyEncoding}. Save it as UTF-8 and try again.";
    }

    private static string? FindUtf16Fault(ReadOnlySpan<byte> text, Encoding encoding)
    {
        if (text.Length % 2 != 0)
        {
            return "it looks like UTF-16, but has an odd number of bytes. Save it as UTF-8 and try again.";
        }

        ReadOnlySpan<char> decoded = encoding.GetString(text);
        for (var at = 0; at < decoded.Length; at++)
        {
            var bytes = text[(2 * at)..];
            var unit = encoding == Encoding.Unicode ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : BinaryPrimitives.ReadUInt16BigEndian(bytes);
            if (decoded[at] != unit) // The decoder has replaced an unpaired surrogate.
            {
                return $"it looks like UTF-16, but has half a character {DescribePosition(decoded[..at])}. Save it as UTF-8 and try again.";
            }
        }

        return null;
    }

    private static string DescribePosition(ReadOnlySpan<char> before) =>
        string.Create(CultureInfo.InvariantCulture, $"on line {before.Count('\n') + 1}, column {before.Length - before.LastIndexOf('\n')}");
}
