namespace Strongroom.Crypto;

/// <summary>
/// Converts between the two encodings of an ECDSA signature. PKCS#11 uses the plain form: r followed by s, each padded to the same length.
/// libcrypto and X.509 use a DER SEQUENCE of two INTEGERs.
/// </summary>
public static class EcdsaSignature
{
    private const byte SequenceTag = 0x30;
    private const byte IntegerTag = 0x02;
    private const byte LengthInNextByte = 0x81;

    /// <summary>The longest DER for numbers of this size. Each of the three elements adds at most 3 bytes.</summary>
    public static int MaxDerSize(int size) => 2 * (size + 3) + 3;

    /// <summary>Converts libcrypto's DER to the plain form.</summary>
    /// <param name="plain">Receives two numbers of equal length, big-endian, padded with zeros.</param>
    /// <exception cref="CryptoException">The input is not such a sequence. This never happens with signatures from libcrypto.</exception>
    public static void FromDer(ReadOnlySpan<byte> der, Span<byte> plain)
    {
        var size = plain.Length / 2;
        var body = TakeElement(SequenceTag, ref der);
        CopyRightAligned(TakeElement(IntegerTag, ref body), plain[..size]);
        CopyRightAligned(TakeElement(IntegerTag, ref body), plain[size..]);
    }

    /// <summary>Like <see cref="FromDer"/>, but returns false if the input is not such a sequence.</summary>
    public static bool TryFromDer(ReadOnlySpan<byte> der, Span<byte> plain)
    {
        try
        {
            FromDer(der, plain);
            return true;
        }
        catch (CryptoException)
        {
            return false;
        }
    }

    /// <summary>Converts the plain form to DER, and returns the number of bytes written.</summary>
    /// <param name="plain">Two numbers of equal length, big-endian; up to 66 bytes each.</param>
    /// <param name="der">At least <see cref="MaxDerSize"/> bytes.</param>
    public static int ToDer(ReadOnlySpan<byte> plain, Span<byte> der)
    {
        var size = plain.Length / 2;
        Span<byte> body = stackalloc byte[2 * (size + 3)];
        var length = WriteInteger(plain[..size], body);
        length += WriteInteger(plain[size..], body[length..]);
        var header = 0;
        der[header++] = SequenceTag;
        if (length > 127)
        {
            der[header++] = LengthInNextByte;
        }

        der[header++] = (byte)length;
        body[..length].CopyTo(der[header..]);
        return header + length;
    }

    private static int WriteInteger(ReadOnlySpan<byte> number, Span<byte> output)
    {
        var significant = number.TrimStart((byte)0);
        // Zero is encoded as one zero byte; a number whose first bit is 1 needs a zero byte in front, or it would be negative.
        var leadingZeros = significant.IsEmpty || significant[0] >= 0x80 ? 1 : 0;
        output[0] = IntegerTag;
        output[1] = (byte)(significant.Length + leadingZeros);
        output[2] = 0; // Overwritten below if no leading zero is needed.
        significant.CopyTo(output[(2 + leadingZeros)..]);
        return 2 + leadingZeros + significant.Length;
    }

    private static ReadOnlySpan<byte> TakeElement(byte tag, ref ReadOnlySpan<byte> rest)
    {
        // The header is the tag and then the body's length. The long form has one more byte between them.
        var isLongForm = rest.Length > 2 && rest[1] == LengthInNextByte;
        var headerSize = isLongForm ? 3 : 2;
        var hasValidHeader = rest.Length >= headerSize && rest[0] == tag && (isLongForm || rest[1] <= 127);
        if (!hasValidHeader || rest[headerSize - 1] > rest.Length - headerSize)
        {
            throw new CryptoException("An ECDSA signature is not a DER sequence of two integers.");
        }

        var body = rest.Slice(headerSize, rest[headerSize - 1]);
        rest = rest[(headerSize + body.Length)..];
        return body;
    }

    private static void CopyRightAligned(ReadOnlySpan<byte> integer, Span<byte> output)
    {
        var significant = integer.TrimStart((byte)0);
        if (significant.Length > output.Length)
        {
            throw new CryptoException("An ECDSA signature contains a number that is longer than the curve's order.");
        }

        output.Clear();
        significant.CopyTo(output[(output.Length - significant.Length)..]);
    }
}
