using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Reads text as editors and shells save it: UTF-8 or UTF-16, with or without a byte-order mark. Windows editors write the mark, and
/// PowerShell 5 writes UTF-16 by default. Every program reads its users' text files with this class, so that all of them understand a file
/// in the same way.
/// </summary>
public static class SavedText
{
    private const int MaxPemLength = 16 << 20;
    private const int PieceLength = 4096;
    private static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Converts a text to UTF-8 without a byte-order mark.</summary>
    /// <returns>a new pinned array, so that the runtime makes no copies. If the text is secret, the caller must clear it</returns>
    public static byte[] ToUtf8(ReadOnlySpan<byte> saved)
    {
        var (encoding, bomLength) = EncodingOf(saved);
        var text = saved[bomLength..];
        if (encoding == Utf8)
        {
            var copy = GC.AllocateUninitializedArray<byte>(text.Length, pinned: true);
            text.CopyTo(copy);
            return copy;
        }

        Span<char> chars = GC.AllocateUninitializedArray<char>(encoding.GetMaxCharCount(text.Length), pinned: true);
        try
        {
            chars = chars[..encoding.GetChars(text, chars)];
            var converted = GC.AllocateUninitializedArray<byte>(Utf8.GetByteCount(chars), pinned: true);
            Utf8.GetBytes(chars, converted);
            return converted;
        }
        finally
        {
            chars.Clear();
        }
    }

    /// <summary>Reads a file without secrets.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    public static string ReadFile(string path) => DecodeOrThrow(path, File.ReadAllBytes(path));

    /// <summary>Reads a file without secrets.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    public static async Task<string> ReadFileAsync(string path, CancellationToken cancel) =>
        DecodeOrThrow(path, await File.ReadAllBytesAsync(path, cancel).ConfigureAwait(false));

    /// <summary>
    /// Reads a file with certificates or public keys. Only its PEM blocks are used. The text around them, for example the name of a
    /// subject, can have any encoding.
    /// </summary>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static string ReadPemFile(string path) => Decode(ReadPemOrDerFile(path));

    /// <summary>Returns the bytes of a file with certificates or public keys. It reads only once, so the file can be a pipe.</summary>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static byte[] ReadPemOrDerFile(string path)
    {
        using var file = OpenUnbuffered(path);
        using var content = new MemoryStream();
        var piece = new byte[PieceLength];
        for (var count = file.Read(piece); count > 0; count = file.Read(piece))
        {
            AppendWithinLimit(content, piece.AsSpan(0, count), path);
        }

        return content.ToArray();
    }

    /// <inheritdoc cref="ReadPemFile"/>
    public static async Task<string> ReadPemFileAsync(string path, CancellationToken cancel)
    {
        using var file = OpenUnbuffered(path);
        using var content = new MemoryStream();
        var piece = new byte[PieceLength];
        int count;
        while ((count = await file.ReadAsync(piece, cancel).ConfigureAwait(false)) > 0)
        {
            AppendWithinLimit(content, piece.AsSpan(0, count), path);
        }

        return Decode(content.ToArray());
    }

    /// <summary>Returns why a text is neither UTF-8 nor UTF-16, or null if it is one of them.</summary>
    public static string? FaultOf(ReadOnlySpan<byte> saved) => TextFault.Find(saved);

    // Mark is the byte-order mark's length. Without a mark, a zero in one of the first two bytes means UTF-16,
    // because no text contains U+0000.
    internal static (Encoding Encoding, int Mark) EncodingOf(ReadOnlySpan<byte> saved) =>
        saved switch
        {
            [0xEF, 0xBB, 0xBF, ..] => (Utf8, 3),
            [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
            [not 0, 0, ..] => (Encoding.Unicode, 0),
            [0, not 0, ..] => (Encoding.BigEndianUnicode, 0),
            _ => (Utf8, 0),
        };

    internal static string Decode(byte[] saved)
    {
        var (encoding, bomLength) = EncodingOf(saved);
        return encoding.GetString(saved.AsSpan(bomLength));
    }

    private static FileStream OpenUnbuffered(string path) => File.Open(path, new FileStreamOptions { BufferSize = 0 });

    // A pipe or a device has no length that could be checked first.
    private static void AppendWithinLimit(MemoryStream content, ReadOnlySpan<byte> piece, string path)
    {
        if (content.Length + piece.Length > MaxPemLength)
        {
            throw new IOException($"Cannot read {path}: a PEM file can have at most 16 MiB.");
        }

        content.Write(piece);
    }

    private static string DecodeOrThrow(string path, byte[] saved) =>
        FaultOf(saved) is { } fault ? throw new UnreadableTextException($"Cannot read {path}: {fault}") : Decode(saved);
}
