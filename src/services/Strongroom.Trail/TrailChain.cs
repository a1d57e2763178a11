using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Trail;

/// <summary>The hash chain that reveals changed, removed or added lines. Each line ends with its value.</summary>
/// <remarks>That is the SHA-256 of the previous value (at first 32 zero bytes) and the line's own text.</remarks>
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
    public void ContinueFrom(ReadOnlySpan<byte> value) => Convert.FromHexString(value, Value, out _, out _);

    /// <summary>Advances the chain by a line, and returns whether the line ends with the right hash.</summary>
    public bool AdvanceAndVerify(ReadOnlySpan<byte> line)
    {
        var text = TrailLines.HashedTextOf(line);
        Advance(text);
        return !text.IsEmpty && HasValue(TrailLines.ChainValueOf(line));
    }

    /// <summary>Whether these hexadecimal digits are the value of the newest line.</summary>
    public bool HasValue(ReadOnlySpan<byte> digits)
    {
        Span<byte> current = stackalloc byte[2 * HashSize];
        Convert.TryToHexStringLower(Value, current, out _);
        return current.SequenceEqual(digits);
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
