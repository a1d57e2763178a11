namespace Strongroom.Kmip.Keys;

/// <summary>The symmetric keys that Create and Re-key generate.</summary>
public static class SymmetricKeys
{
    /// <summary>Returns the number of random bytes for a new key.</summary>
    public static int SizeOfNew(AttributeSet attributes)
    {
        if (attributes.Type != ObjectType.SymmetricKey)
        {
            throw Refusals.Invalid($"This operation generates only a SymmetricKey, not a {attributes.Type}.");
        }

        var algorithm = attributes.Require(KmipTag.CryptographicAlgorithm).Choice<Algorithm>();
        var bits = attributes.Require(KmipTag.CryptographicLength).Number;
        var isSupported = algorithm switch
        {
            Algorithm.Aes => bits is 128 or 192 or 256,
            Algorithm.Des3 => bits is 168 or 192,
            Algorithm.ChaCha20 or Algorithm.ChaCha20Poly1305 => bits is 256,
            >= Algorithm.HmacSha1 and <= Algorithm.HmacSha512 => bits is >= 128 and <= 1024,
            _ => false,
        };
        return isSupported ? SizeOf(attributes) : throw Refusals.Invalid($"The server does not generate symmetric {algorithm} keys of {bits} bits.");
    }

    public static Ttlv ContentOf(ReadOnlySpan<byte> random, AttributeSet attributes, KmipBatch secrets)
    {
        var key = secrets.NewSecret(random.Length);
        var hasParity = IsDes3(attributes); // Each byte of a 3DES key gets odd parity through its lowest bit.
        for (var at = 0; at < key.Length; at++)
        {
            var flip = hasParity ? ~byte.PopCount(random[at]) & 1 : 0; // 1 if the byte has even parity
            key[at] = (byte)(random[at] ^ flip);
        }

        return ObjectContent.OfKey(KeyFormat.Raw, key, attributes);
    }

    internal static int SizeOf(AttributeSet attributes)
    {
        var bits = (int)attributes.Require(KmipTag.CryptographicLength).Number;
        return bits switch
        {
            112 or 168 when IsDes3(attributes) => bits / 7, // 3DES: each byte has a parity bit that is not counted.
            > 0 when bits % 8 == 0 => bits / 8,
            _ => throw Refusals.Invalid("The Cryptographic Length of a symmetric key is a positive multiple of 8."),
        };
    }

    private static bool IsDes3(AttributeSet attributes) => attributes[KmipTag.CryptographicAlgorithm]?.Number == (int)Algorithm.Des3;
}
