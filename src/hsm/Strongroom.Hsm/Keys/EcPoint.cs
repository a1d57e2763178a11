namespace Strongroom.Hsm.Keys;

/// <summary>
/// CKA_EC_POINT: the uncompressed point in a DER OCTET STRING (PKCS#11 3.2, 6.3.3). Templates may also contain the point without the OCTET
/// STRING, because old applications send this. They may also contain compressed and hybrid points (SEC 1, 2.3.3; X9.62, 4.3.6), because key
/// files may have them.
/// </summary>
public static class EcPoint
{
    private const byte OctetString = 0x04;
    private const byte Uncompressed = 0x04;

    public static byte[] ToOctetString(ReadOnlySpan<byte> point) =>
        // In DER, a length from 128 to 255 has the prefix 0x81.
        point.Length < 128
            ? [OctetString, (byte)point.Length, .. point]
            : [OctetString, 0x81, checked((byte)point.Length), .. point];

    /// <summary>Reads an uncompressed, hybrid or compressed point, which may be in a DER OCTET STRING.</summary>
    /// <returns>The uncompressed point. Empty if the value has none of these forms, if a compressed point is not on the curve, or if the
    /// two parts of a hybrid point do not match.</returns>
    public static ReadOnlySpan<byte> FromAttribute(EcCurve curve, ReadOnlySpan<byte> value)
    {
        value = WithoutOctetString(curve, value);

        if (value.Length == curve.PointSize && value[0] == Uncompressed)
        {
            return value;
        }

        bool isHybrid = value.Length == curve.PointSize && value[0] is (0x06 or 0x07);
        if (isHybrid && (value[0] & 1) == (value[^1] & 1)) // the prefix must have the parity of y
        {
            return (byte[])[Uncompressed, .. value[1..]];
        }

        bool isCompressed = value.Length == curve.CompressedPointSize && value[0] is (0x02 or 0x03);
        return isCompressed ? Decompress(curve, value) : default;
    }

    private static ReadOnlySpan<byte> WithoutOctetString(EcCurve curve, ReadOnlySpan<byte> value)
    {
        foreach (var size in (ReadOnlySpan<int>)[curve.PointSize, curve.CompressedPointSize])
        {
            var headerSize = size < 128 ? 2 : 3; // DER tag and length
            if (value.Length == headerSize + size && value.SequenceEqual(ToOctetString(value[headerSize..])))
            {
                return value[headerSize..];
            }
        }

        return value;
    }

    private static ReadOnlySpan<byte> Decompress(EcCurve curve, ReadOnlySpan<byte> point)
    {
        if (!EvpKey.TryOpenEcPublic(curve, point, out var key))
        {
            return default;
        }

        using (key)
        {
            return key.ReadPoint();
        }
    }
}
