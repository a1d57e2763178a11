using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// A password or passphrase from the first line of a file or pipe. Both arrays are pinned, and cleared when this object is disposed.
/// </summary>
public sealed class SecretLine : IDisposable
{
    private readonly byte[] _text;
    private readonly byte[] _saved;

    private SecretLine(byte[] text, byte[] saved)
    {
        _text = text;
        _saved = saved;
        var lineEndLength = text switch
        {
            [.., (byte)'\r', (byte)'\n'] => 2,
            [.., (byte)'\r' or (byte)'\n'] => 1,
            _ => 0,
        };
        Text = text.AsMemory(0, text.Length - lineEndLength);
        var lineFeed = saved.AsSpan().IndexOf((byte)'\n');
        SavedBytes = saved.AsMemory(0, lineFeed < 0 ? saved.Length : lineFeed);
    }

    /// <summary>The line in UTF-8, without byte-order mark and line end. Spaces at its start and end are part of it.</summary>
    public Memory<byte> Text { get; }

    /// <summary>
    /// The bytes of the file up to the first line feed. A password set with the first release consists of these bytes, including the mark and the zero bytes
    /// of UTF-16. If data was encrypted with such a password, try these bytes after <see cref="Text"/>.
    /// </summary>
    public Memory<byte> SavedBytes { get; }

    /// <summary>Why the line can't be a new secret: it is not valid text. Null if it is. An existing secret can have any bytes.</summary>
    public string? Fault => SavedText.FaultOf(_saved) ?? (_text.Contains((byte)0) ? "it contains zero bytes. Save it as UTF-8 and try again." : null);

    /// <summary>Whether the input had ended, so that not even an empty line was read.</summary>
    public bool IsEndOfInput => _saved.Length == 0;

    /// <summary>Reads only to the end of the line, because the next line of a pipe may be the answer to the next question.</summary>
    /// <param name="longest">the maximum length in bytes of UTF-8</param>
    /// <returns>null if the line is longer</returns>
    public static SecretLine? Read(Stream input, int longest)
    {
        ArgumentNullException.ThrowIfNull(input);

        // UTF-16 needs at most twice the bytes of UTF-8. The byte-order mark and the line end need up to six.
        var buffer = GC.AllocateUninitializedArray<byte>((2 * longest) + 6, pinned: true);
        var length = 0;
        using var clearedOnExit = new ClearedBytes(buffer);
        while (!EndsWithLineFeed(buffer.AsSpan(0, length)))
        {
            var next = input.ReadByte();
            if (next < 0)
            {
                break;
            }

            if (length == buffer.Length)
            {
                return null;
            }

            buffer[length++] = (byte)next;
        }

        var saved = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        buffer.AsSpan(0, length).CopyTo(saved);
        var line = new SecretLine(SavedText.ToUtf8(saved, EncodingOf(saved)), saved);
        if (line.Text.Length <= longest)
        {
            return line;
        }

        line.Dispose();
        return null;
    }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_text);
        CryptographicOperations.ZeroMemory(_saved);
    }

    // Stored secrets depend on this table: 0.11.0 also set them from UTF-16 without a mark. And in a pipe, only the first line has the mark.
    private static Encoding EncodingOf(ReadOnlySpan<byte> line) =>
        line switch
        {
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, not 0, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.UTF8,
        };

    private static bool EndsWithLineFeed(ReadOnlySpan<byte> read)
    {
        var encoding = EncodingOf(read);
        if (encoding == Encoding.Unicode)
        {
            return read.Length % 2 == 0 && read.EndsWith("\n\0"u8);
        }

        if (encoding == Encoding.BigEndianUnicode)
        {
            return read.Length % 2 == 0 && read.EndsWith("\0\n"u8);
        }

        return read.EndsWith("\n"u8);
    }
}
