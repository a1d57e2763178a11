namespace Strongroom.Kmip.Keys;

/// <summary>The symmetric keys that Create and Re-key generate.</summary>
public static class SymmetricKeys
{
    /// <summary>Returns the number of random bytes for a new key.</summary>
    public static int SizeOfNew(AttributeSet attributes) =>
        attributes.Type != ObjectType.SymmetricKey
            ? throw Refusals.Invalid($"This operation generates only a SymmetricKey, not a {attributes.Type}.")
            : (attributes.Require(KmipTag.CryptographicAlgorithm).Choice<Algorithm>(), attributes.Require(KmipTag.CryptographicLength).Number) switch
            {

                (Algorithm.Aes, 128 or 192 or 256)
                or
                (Algorithm.Des3, 168 or 192)
                or
                (Algorithm.ChaCha20 or Algorithm.ChaCha20Poly1305, 256)
                or (>= Algorithm.HmacSha1 and <= Algorithm.HmacSha512, >= 128 and <= 1024) => SizeOf(attributes),
                var (algorithm, bits) => throw Refusals.Invalid($"The server does not generate symmetric {algorithm} keys of {bits} bits."),
            };

    public static Ttlv ContentOf(ReadOnlySpan<byte> random, AttributeSet attributes, KmipBatch secrets)
    {
        var key = secrets.NewSecret(random.Length);
        var hasParity = IsDes3(attributes);
        for (var at = 0; at < key.Length; at++)
        {
            key[at] = (byte)(random[at] ^ (hasParity ? ~byte.PopCount(random[at]) & 1 : 0));
        }

        return ObjectContent.OfKey(KeyFormat.Raw, key, attributes);
    }

    internal static int SizeOf(AttributeSet attributes)
    {
        var bits = (int)attributes.Require(KmipTag.CryptographicLength).Number;
        return bits switch
        {
            112 or 168 when IsDes3(attributes) => bits / 7,
            > 0 when bits % 8 == 0 => bits / 8,
            _ => throw Refusals.Invalid("The Cryptographic Length of a symmetric key is a positive multiple of 8."),
        };
    }

    private static bool IsDes3(AttributeSet attributes) => attributes[KmipTag.CryptographicAlgorithm]?.Number == (int)Algorithm.Des3;
}
