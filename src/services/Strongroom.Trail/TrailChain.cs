using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Trail;

/// <summary>
/// The hash chain that shows whether lines of the log were changed, removed or added. Each line ends with a value. The value is the
/// SHA-256 of the previous line's value (32 bytes, which are zeros for the very first line) and of the line's own text before the value.
/// </summary>
internal sealed class TrailChain
{
    private const int HashSize = 32;

    // Creating a context in libcrypto takes about as long as hashing a line.
    [ThreadStatic]
    private static IncrementalHash? _hash;

    private readonly byte[] _value = new byte[HashSize];

    /// <summary>The value of the newest line, as hexadecimal digits.</summary>
    public string Last => Convert.ToHexStringLower(Value);

    /// <summary>The value of the newest line. It changes with the next line.</summary>
    public Span<byte> Value => _value;

    /// <summary>The characters between a line's own text and its value.</summary>
    public static ReadOnlySpan<byte> Separator => ",\"chain\":\""u8;

    /// <summary>How many bytes a line has in addition to its event.</summary>
    public static int AddedLength => Separator.Length + (2 * HashSize) + 2;

    /// <summary>Continues the chain from an earlier line's hash, given in hexadecimal digits.</summary>
    public void Continue(ReadOnlySpan<byte> value) => Convert.FromHexString(value, Value, out _, out _);

    /// <summary>Advances the chain by a line, and returns whether the line ends with the right hash.</summary>
    public bool Follows(ReadOnlySpan<byte> line)
    {
        var text = TrailLines.TextOf(line);
        Advance(text);
        return !text.IsEmpty && Is(TrailLines.ValueOf(line));
    }

    /// <summary>Whether these hexadecimal digits are the value of the newest line.</summary>
    public bool Is(ReadOnlySpan<byte> digits)
    {
        Span<byte> own = stackalloc byte[2 * HashSize];
        Convert.TryToHexStringLower(Value, own, out _);
        return own.SequenceEqual(digits);
    }

    /// <summary>Writes the next line, with its value and its line feed.</summary>
    /// <param name="text">The line up to <see cref="Separator"/>.</param>
    public void WriteNext(ReadOnlySpan<byte> text, ArrayBufferWriter<byte> lines)
    {
        Advance(text);
        lines.Write(text);
        lines.Write(Separator);
        Convert.TryToHexStringLower(Value, lines.GetSpan(2 * HashSize), out var digits);
        lines.Advance(digits);
        lines.Write("\"}\n"u8);
    }

    private void Advance(ReadOnlySpan<byte> text)
    {
        var hash = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Value);
        hash.AppendData(text);
        hash.GetHashAndReset(Value);
    }
}
