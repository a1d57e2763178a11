using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Crypto;

namespace Strongroom.Node.Trust.Shares;

/// <summary>
/// One holder's share. Its text is one line: <c>share1-SET-NUMBER-VALUE-CHECKSUM</c>. The number has two decimal digits; the rest is
/// hexadecimal. The checksum is the first 4 bytes of the SHA-256 of the bytes before it, and detects typing errors.
/// </summary>
/// <param name="set">The id of the share's set.</param>
/// <param name="number">The share's number in the set, from 1.</param>
/// <param name="value">The secret part. This object disposes it.</param>
internal sealed class Share(string set, int number, SecretBuffer value) : IDisposable
{
    /// <summary>The length of the secret part in bytes: that of a P-384 private key.</summary>
    public const int Size = 48;

    /// <summary>The length of a set's id in bytes.</summary>
    public const int SetSize = 8;

    private const int ChecksumSize = 4;
    private const int Checked = SetSize + 1 + Size;
    private const int GroupSize = 4;

    public string Set => set;

    public int Number => number;

    public SecretBuffer Value => value;

    private static ReadOnlySpan<byte> Prefix => "share1"u8;

    /// <summary>Reads a share's text. Case, spaces and hyphens do not matter.</summary>
    /// <exception cref="ShareException">The text is not a share, or has a typing error.</exception>
    public static Share Parse(ReadOnlySpan<byte> text)
    {
        text = text.Trim(" \t"u8);
        if (text.Length < Prefix.Length || !Ascii.EqualsIgnoreCase(text[..Prefix.Length], Prefix))
        {
            throw new ShareException(
                text.IndexOf("AGE ENCRYPTED"u8) >= 0
                    ? "this share is encrypted. Decrypt it into a pipe: age --decrypt FILE | strongroom unseal"
                    : "this is not a share: a share begins with share1-"
            );
        }

        using var digits = SecretBuffer.Allocate(text.Length);
        var count = 0;
        foreach (var letter in text[Prefix.Length..])
        {
            if (letter is not ((byte)'-' or (byte)' ' or (byte)'\t'))
            {
                digits.Span[count++] = letter;
            }
        }

        using var bytes = SecretBuffer.Allocate(Checked + ChecksumSize);
        if (count != 2 * bytes.Length)
        {
            throw new ShareException($"this share has {count} digits after share1, not {2 * bytes.Length}. Enter the whole share on one line");
        }

        if (
            Convert.FromHexString(digits.Span[..count], bytes.Span, out _, out _) != OperationStatus.Done
            || !CryptographicOperations.FixedTimeEquals(Hash(bytes.Span).AsSpan(0, ChecksumSize), bytes.Span[Checked..])
        )
        {
            throw new ShareException("this share has a typing error: its checksum is wrong. Enter it again");
        }

        var decimalDigits = bytes.Span[SetSize];
        return new Share(
            Convert.ToHexStringLower(bytes.Span[..SetSize]),
            (10 * (decimalDigits >> 4)) + (decimalDigits & 15),
            SecretBuffer.CopyOf(bytes.Span.Slice(SetSize + 1, Size))
        );
    }

    /// <summary>Returns the public SHA-256 by which the set recognises this share.</summary>
    public byte[] Fingerprint()
    {
        using var bytes = Bytes();
        return Hash(bytes.Span);
    }

    /// <summary>Returns the share's text in ASCII, with a line feed. The caller must dispose it.</summary>
    public SecretBuffer ToText()
    {
        using var bytes = Bytes();
        int[] groups = [SetSize, 1, .. Enumerable.Repeat(GroupSize, Size / GroupSize), ChecksumSize];
        var text = SecretBuffer.Allocate(Prefix.Length + groups.Length + (2 * bytes.Length) + 1);
        Prefix.CopyTo(text.Span);
        var (from, to) = (0, Prefix.Length);
        foreach (var length in groups)
        {
            text.Span[to++] = (byte)'-';
            _ = Convert.TryToHexStringLower(bytes.Span.Slice(from, length), text.Span[to..], out var written);
            (from, to) = (from + length, to + written);
        }

        text.Span[to] = (byte)'\n';
        return text;
    }

    public void Dispose() => value.Dispose();

    private static byte[] Hash(ReadOnlySpan<byte> bytes)
    {
        var hash = new byte[DigestAlgorithm.Sha256.Size];
        Digest.Compute(DigestAlgorithm.Sha256, bytes[..Checked], hash);
        return hash;
    }

    private SecretBuffer Bytes()
    {
        var bytes = SecretBuffer.Allocate(Checked + ChecksumSize);
        Convert.FromHexString(set).CopyTo(bytes.Span);
        bytes.Span[SetSize] = (byte)((number / 10 << 4) | (number % 10));
        value.Span.CopyTo(bytes.Span[(SetSize + 1)..]);
        Hash(bytes.Span).AsSpan(0, ChecksumSize).CopyTo(bytes.Span[Checked..]);
        return bytes;
    }
}
