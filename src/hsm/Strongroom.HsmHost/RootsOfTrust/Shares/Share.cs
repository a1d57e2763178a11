using System.Buffers;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>
/// One holder's share. Its text is one line: <c>share1-SET-NUMBER-VALUE-CHECKSUM</c>. The number has two decimal digits; the rest is
/// hexadecimal. The checksum is the first 4 bytes of the SHA-256 of the bytes before it, and detects typing errors.
/// </summary>
/// <param name="number">The share's number in the set, from 1.</param>
/// <param name="value">The secret part. This object disposes it.</param>
internal sealed class Share(string set, int number, SecretBuffer value) : IDisposable
{
    /// <summary>The length of the secret part in bytes: that of a P-384 private key.</summary>
    public const int Size = 48;

    /// <summary>The length of a set's id in bytes.</summary>
    public const int SetSize = 8;

    private const int ChecksumSize = 4;
    private const int PayloadSize = SetSize + 1 + Size;
    private const int GroupSize = 4;

    public string Set => set;

    public int Number => number;

    public SecretBuffer Value => value;

    private static ReadOnlySpan<byte> Prefix => "share1"u8;

    // The number of bytes in each group of the text.
    private static int[] GroupLengths => [SetSize, 1, .. Enumerable.Repeat(GroupSize, Size / GroupSize), ChecksumSize];

    /// <summary>Whether a text is the beginning of a share. The rest may be on the next line.</summary>
    public static bool IsUnfinished(ReadOnlySpan<byte> text)
    {
        using var digits = SecretBuffer.Allocate(text.Length + 1);
        return ReadDigits(text, digits.Span) is { } count && count < 2 * (PayloadSize + ChecksumSize);
    }

    /// <summary>Reads a share's text. Case, spaces and hyphens do not matter. O is read as 0, and l and I are read as 1.</summary>
    /// <exception cref="ShareException">The text is not a share, or has a typing error.</exception>
    public static Share Parse(ReadOnlySpan<byte> text)
    {
        using var digits = SecretBuffer.Allocate(text.Length + 1);
        var count = ReadDigits(text, digits.Span)
            ?? throw new ShareException(
                text.IndexOf("AGE ENCRYPTED"u8) >= 0
                    ? "this share is encrypted. Decrypt it into a pipe: age --decrypt FILE | strongroom unseal"
                    : "this is not a share: a share begins with share1-"
            );
        using var bytes = SecretBuffer.Allocate(PayloadSize + ChecksumSize);
        if (count != 2 * bytes.Length)
        {
            throw new ShareException($"this share has {count} digits after share1, not {2 * bytes.Length}. Enter the whole share");
        }

        if (!TryDecode(digits.Span[..count], bytes.Span))
        {
            var place = FindMistypedGroup(digits.Span[..count], bytes.Span) is { } group ? $" in group {group} after share1" : "";
            throw new ShareException($"this share has a typing error{place}: its checksum is wrong. Enter it again");
        }

        // The share's number is written in decimal, so each half of its byte is one digit.
        var numberByte = bytes.Span[SetSize];
        var number = (10 * (numberByte >> 4)) + (numberByte & 15);
        var set = Convert.ToHexStringLower(bytes.Span[..SetSize]);
        return new Share(set, number, SecretBuffer.CopyOf(bytes.Span.Slice(SetSize + 1, Size)));
    }

    /// <summary>Returns the public SHA-256 by which the set recognises this share.</summary>
    public byte[] Fingerprint()
    {
        using var bytes = ToBytes();
        return HashPayload(bytes.Span);
    }

    /// <summary>Returns the share's text in ASCII, with a line feed. The caller must dispose it.</summary>
    public SecretBuffer ToText()
    {
        using var bytes = ToBytes();
        var groups = GroupLengths;
        using var text = SecretBuffer.Allocate(Prefix.Length + groups.Length + (2 * bytes.Length) + 1);
        Prefix.CopyTo(text.Span);
        var readOffset = 0;
        var writeOffset = Prefix.Length;
        foreach (var length in groups)
        {
            text.Span[writeOffset++] = (byte)'-';
            _ = Convert.TryToHexStringLower(bytes.Span.Slice(readOffset, length), text.Span[writeOffset..], out var written);
            readOffset += length;
            writeOffset += written;
        }

        text.Span[writeOffset] = (byte)'\n';
        return text.Move();
    }

    public void Dispose() => value.Dispose();

    // Copies the digits after the prefix, and returns their number. Returns null if the prefix is missing.
    private static int? ReadDigits(ReadOnlySpan<byte> text, Span<byte> digits)
    {
        text = text.Trim(" \t"u8);

        // The prefix ends with the digit 1, which may be mistyped as a letter.
        var hasPrefix =
            text.Length >= Prefix.Length
            && Ascii.EqualsIgnoreCase(text[..(Prefix.Length - 1)], Prefix[..^1])
            && CorrectLookAlike(text[Prefix.Length - 1]) == Prefix[^1];
        if (!hasPrefix)
        {
            return null;
        }

        var count = 0;
        foreach (var letter in text[Prefix.Length..])
        {
            if (letter is not ((byte)'-' or (byte)' ' or (byte)'\t'))
            {
                digits[count++] = CorrectLookAlike(letter);
            }
        }

        return count;
    }

    private static byte CorrectLookAlike(byte letter) =>
        (char)letter switch
        {
            'O' or 'o' => (byte)'0',
            'I' or 'i' or 'L' or 'l' => (byte)'1',
            _ => letter,
        };

    private static bool TryDecode(ReadOnlySpan<byte> digits, Span<byte> bytes) =>
        Convert.FromHexString(digits, bytes, out _, out _) == OperationStatus.Done
        && CryptographicOperations.FixedTimeEquals(HashPayload(bytes).AsSpan(0, ChecksumSize), bytes[PayloadSize..]);

    // Tries to make the checksum valid by replacing a single digit, and returns that digit's group, counted from 1.
    // Returns null if no single replacement helps.
    private static int? FindMistypedGroup(Span<byte> digits, Span<byte> bytes)
    {
        var groupOfByte = GroupLengths.SelectMany((length, index) => Enumerable.Repeat(index + 1, length)).ToArray();
        for (var position = 0; position < digits.Length; position++)
        {
            var typed = digits[position];
            foreach (var candidate in "0123456789abcdef"u8)
            {
                digits[position] = candidate;
                if (TryDecode(digits, bytes))
                {
                    return groupOfByte[position / 2];
                }
            }

            digits[position] = typed;
        }

        return null;
    }

    private static byte[] HashPayload(ReadOnlySpan<byte> bytes)
    {
        var hash = new byte[DigestAlgorithm.Sha256.Size];
        Digest.Compute(DigestAlgorithm.Sha256, bytes[..PayloadSize], hash);
        return hash;
    }

    private SecretBuffer ToBytes()
    {
        using var bytes = SecretBuffer.Allocate(PayloadSize + ChecksumSize);
        Convert.FromHexString(set).CopyTo(bytes.Span);
        bytes.Span[SetSize] = (byte)((number / 10 << 4) | (number % 10)); // BCD, so that the hex text reads as decimal.
        value.Span.CopyTo(bytes.Span[(SetSize + 1)..]);
        HashPayload(bytes.Span).AsSpan(0, ChecksumSize).CopyTo(bytes.Span[PayloadSize..]);
        return bytes.Move();
    }
}
