using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Reads the text files of users: UTF-8, or the encoding that a byte-order mark announces. Windows editors write the mark, and PowerShell 5
/// writes UTF-16 with it. Other encodings are refused, because replaced letters would change names, and a policy's <c>Deny</c> would not match.
/// </summary>
public static class SavedText
{
    private const int DefaultMaxMiB = 16;
    private const int FirstBufferLength = 4096;
    private const string Fault = "it is not UTF-8 text. Save it as UTF-8 and try again.";

    // StreamReader can't replace this list: after a mark it decodes leniently, and it leaves secrets in its buffers.
    // UTF-32 comes first, because its mark begins with that of UTF-16.
    private static readonly Encoding[] MarkedEncodings =
    [
        Encoding.UTF32,
        new UTF32Encoding(bigEndian: true, byteOrderMark: true),
        Encoding.Unicode,
        Encoding.BigEndianUnicode,
    ];

    /// <summary>Converts a text to UTF-8 without a byte-order mark. Binary data is allowed: <see cref="FaultOf"/> checks whether it is text.</summary>
    /// <returns>a new pinned array, so that the runtime makes no copies. If the text is secret, the caller must clear it</returns>
    public static byte[] ToUtf8(ReadOnlySpan<byte> saved) => ToUtf8(saved, EncodingOf(saved));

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

    /// <summary>Reads a text file.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static string ReadFile(string path) => DecodeOrThrow(path, ReadBytes(path));

    /// <inheritdoc cref="ReadFile"/>
    public static Task<string> ReadFileAsync(string path, CancellationToken cancel) => ReadFileAsync(path, DefaultMaxMiB, cancel);

    /// <summary>Reads a text file that has its own limit.</summary>
    /// <exception cref="UnreadableTextException">The file has another encoding.</exception>
    /// <exception cref="IOException">The file can't be read, or is longer than the limit.</exception>
    public static async Task<string> ReadFileAsync(string path, int maxMiB, CancellationToken cancel) =>
        DecodeOrThrow(path, await ReadBytesAsync(path, maxMiB, cancel).ConfigureAwait(false));

    /// <summary>
    /// Reads a file with certificates or public keys. Only its PEM blocks are used. The text around them, for example the name of a
    /// subject, can have any encoding.
    /// </summary>
    /// <exception cref="UnreadableTextException">The blocks are in UTF-16 without a byte-order mark.</exception>
    /// <exception cref="IOException">The file can't be read, or has more than 16 MiB.</exception>
    public static string ReadPemFile(string path) => DecodePem(path, ReadBytes(path));

    /// <inheritdoc cref="ReadPemFile"/>
    public static async Task<string> ReadPemFileAsync(string path, CancellationToken cancel) =>
        DecodePem(path, await ReadBytesAsync(path, DefaultMaxMiB, cancel).ConfigureAwait(false));

    /// <summary>Returns null if the bytes are valid text. Otherwise returns the advice for the user, which quotes none of them.</summary>
    public static string? FaultOf(ReadOnlySpan<byte> saved)
    {
        var encoding = EncodingOf(saved);
        try
        {
            _ = Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback).GetCharCount(saved);
        }
        catch (DecoderFallbackException)
        {
            return Fault;
        }

        // UTF-16 without a mark is often valid UTF-8, but full of zeros.
        return encoding is UTF8Encoding && saved.Contains((byte)0) ? Fault : null;
    }

    internal static byte[] ToUtf8(ReadOnlySpan<byte> saved, Encoding encoding)
    {
        var text = WithoutMark(saved, encoding);
        if (encoding is UTF8Encoding)
        {
            return PinnedCopy(text, text.Length);
        }

        Span<char> chars = GC.AllocateUninitializedArray<char>(encoding.GetCharCount(text), pinned: true);
        encoding.GetChars(text, chars);
        var converted = GC.AllocateUninitializedArray<byte>(Encoding.UTF8.GetByteCount(chars), pinned: true);
        Encoding.UTF8.GetBytes(chars, converted);
        chars.Clear();
        return converted;
    }

    internal static string Decode(ReadOnlySpan<byte> saved)
    {
        var encoding = EncodingOf(saved);
        return encoding.GetString(WithoutMark(saved, encoding));
    }

    private static Encoding EncodingOf(ReadOnlySpan<byte> saved)
    {
        foreach (var encoding in MarkedEncodings)
        {
            if (saved.StartsWith(encoding.Preamble))
            {
                return encoding;
            }
        }

        return Encoding.UTF8;
    }

    private static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> saved, Encoding encoding) =>
        saved.StartsWith(encoding.Preamble) ? saved[encoding.Preamble.Length..] : saved;

    // A pipe can stay silent for ever. A cancelled caller does not wait for it.
    private static Task<byte[]> ReadBytesAsync(string path, int maxMiB, CancellationToken cancel) =>
        Task.Run(() => ReadBytes(path, maxMiB), cancel).WaitAsync(cancel);

    private static byte[] PinnedCopy(ReadOnlySpan<byte> bytes, int length)
    {
        var copy = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        bytes.CopyTo(copy);
        return copy;
    }

    private static string DecodeOrThrow(string path, byte[] saved)
    {
        using var clearedOnExit = new ClearedBytes(saved);
        return FaultOf(saved) is null ? Decode(saved) : throw Unreadable(path);
    }

    // Callers refuse a file without blocks, or read it as DER. But they don't detect that zeros have split the blocks' dashes.
    private static string DecodePem(string path, byte[] saved)
    {
        var text = Decode(saved);
        return text.Contains("-\0-\0-\0-\0-", StringComparison.Ordinal) ? throw Unreadable(path) : text;
    }

    private static UnreadableTextException Unreadable(string path) => new($"Cannot read {path}: {Fault}");
}
