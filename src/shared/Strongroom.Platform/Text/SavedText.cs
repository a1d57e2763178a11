using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Reads text as editors and shells save it: UTF-8 or UTF-16, with or without a byte-order mark. Windows editors write the mark, and
/// PowerShell 5 writes UTF-16 by default. Every program reads its users' text files with this class, so that all of them understand a file
/// in the same way.
/// </summary>
public static class SavedText
{
    private const int DefaultMaxMiB = 16;
    private const int FirstBufferLength = 4096;
    private static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Converts a text to UTF-8 without a byte-order mark.</summary>
    /// <returns>a new pinned array, so that the runtime makes no copies. If the text is secret, the caller must clear it</returns>
    public static byte[] ToUtf8(ReadOnlySpan<byte> saved)
    {
        var (encoding, bomLength) = EncodingOf(saved);
        var text = saved[bomLength..];
        if (encoding == Utf8)
        {
            return PinnedCopy(text, text.Length);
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

    /// <summary>Returns the bytes of a file that a user has named. It reads only once, so the file can be a pipe.</summary>
    /// <returns>a new pinned array. If the file is secret, the caller must clear it</returns>
    /// <exception cref="IOException">The file can't be read, or is longer than the limit.</exception>
    public static byte[] ReadBytes(string path, int maxMiB = DefaultMaxMiB)
    {
        var maxLength = maxMiB << 20;
        using var file = File.Open(path, new FileStreamOptions { BufferSize = 0 });

        // A pipe or a device has no length that could be checked first. So read up to one byte more than the limit.
        var buffer = GC.AllocateUninitializedArray<byte>(FirstBufferLength, pinned: true);
        try
        {
            var length = 0;
            for (var count = file.Read(buffer); count > 0; count = file.Read(buffer.AsSpan(length)))
            {
                length += count;
                if (length > maxLength)
                {
                    throw new IOException($"Cannot read {path}: it is longer than the limit of {maxMiB} MiB. Check that you named the right file.");
                }

                if (length == buffer.Length)
                {
                    using var full = new ClearedBytes(buffer);
                    buffer = PinnedCopy(buffer, Math.Min(4 * length, maxLength + 1));
                }
            }

            return PinnedCopy(buffer.AsSpan(0, length), length);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(buffer);
        }
    }

    /// <summary>Reads a file without secrets.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static string ReadFile(string path) => DecodeOrThrow(path, ReadBytes(path));

    /// <inheritdoc cref="ReadFile"/>
    public static Task<string> ReadFileAsync(string path, CancellationToken cancel) => ReadFileAsync(path, DefaultMaxMiB, cancel);

    /// <summary>Reads a file without secrets, which has its own limit.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    /// <exception cref="IOException">The file can't be read, or is longer than the limit.</exception>
    public static async Task<string> ReadFileAsync(string path, int maxMiB, CancellationToken cancel) =>
        DecodeOrThrow(path, await ReadBytesAsync(path, maxMiB, cancel).ConfigureAwait(false));

    /// <summary>
    /// Reads a file with certificates or public keys. Only its PEM blocks are used. The text around them, for example the name of a
    /// subject, can have any encoding.
    /// </summary>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static string ReadPemFile(string path) => Decode(ReadBytes(path));

    /// <summary>Returns the bytes of a file with certificates or public keys. It reads only once, so the file can be a pipe.</summary>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static byte[] ReadPemOrDerFile(string path) => ReadBytes(path);

    /// <inheritdoc cref="ReadPemFile"/>
    public static async Task<string> ReadPemFileAsync(string path, CancellationToken cancel) =>
        Decode(await ReadBytesAsync(path, DefaultMaxMiB, cancel).ConfigureAwait(false));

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

    // A pipe can stay silent for ever. A cancelled caller does not wait for it.
    private static Task<byte[]> ReadBytesAsync(string path, int maxMiB, CancellationToken cancel) =>
        Task.Run(() => ReadBytes(path, maxMiB), cancel).WaitAsync(cancel);

    private static byte[] PinnedCopy(ReadOnlySpan<byte> bytes, int length)
    {
        var copy = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        bytes.CopyTo(copy);
        return copy;
    }

    private static string DecodeOrThrow(string path, byte[] saved) =>
        FaultOf(saved) is { } fault ? throw new UnreadableTextException($"Cannot read {path}: {fault}") : Decode(saved);
}
