using Strongroom.CloudHsmCli.Attributes;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// Computes key-length-bytes of asymmetric keys, which have no CKA_VALUE_LEN in PKCS#11. For a private key, CloudHSM prints the length of
/// its PKCS#8 encoding (RFC 5958). For a public key, it prints twice the length of the modulus (RSA), the length of the point (EC), or the
/// length of the key (ML-DSA).
/// </summary>
internal static class KeyLength
{
    private const int Ed25519Pkcs8Length = 48; // RFC 8410, section 7

    // The lengths of fixed fields in DER.
    private const int VersionLength = 3;
    private const int RsaAlgorithmLength = 13;
    private const int EcOidLength = 9;

    // FIPS 204, table 2: the lengths of the public and the private key in bytes.
    private static readonly Dictionary<ulong, (int Public, int Private)> MlDsaLengths = new()
    {
        [1] = (1312, 2560),
        [2] = (1952, 4032),
        [3] = (2592, 4896),
    };

    /// <summary>Returns the value of key-length-bytes, or null if it can't be computed.</summary>
    /// <param name="read">Returns the value of an attribute, or an empty value if the key does not have it.</param>
    public static JsonNode? Compute(Func<ulong, ReadOnlyMemory<byte>> read)
    {
        var isPrivate = AttributeValue.ReadNumber(read(Cka.Class).Span) == KeyClass.Private.Number;
        if (read(Cka.Modulus) is { Length: > 0 } modulus)
        {
            var publicLength = 2 * modulus.Length;
            return isPrivate ? RsaPkcs8Length(modulus.Length, read(Cka.PublicExponent).Length) : publicLength;
        }

        if (read(Cka.EcParams) is { Length: > 0 } curve)
        {
            var pointLength = AttributeValue.WithoutOctetString(read(Cka.EcPoint).Span).Length;
            if (pointLength == 0)
            {
                return null;
            }

            if (!isPrivate)
            {
                return pointLength;
            }

            return Curve.Of(curve.Span) is { IsEdwards: true } ? Ed25519Pkcs8Length : EcPkcs8Length(curve.Length, pointLength);
        }

        if (read(Cka.ParameterSet) is { Length: > 0 } set && MlDsaLengths.TryGetValue(AttributeValue.ReadNumber(set.Span), out var sizes))
        {
            return isPrivate ? sizes.Private : sizes.Public;
        }

        return null;
    }

    // Estimates the length of an RSAPrivateKey (RFC 8017, A.1.2) in PKCS#8. DER adds a zero byte to an integer whose
    // highest bit is set. That is always so for the modulus and the primes, and is assumed for half of the others.
    private static int RsaPkcs8Length(int modulusLength, int exponentLength)
    {
        var prime = modulusLength / 2;
        var publicExponent = Math.Max(exponentLength, 1);
        // The fields are n, e, d, p, q, dP, dQ and qInv.
        int[] lengths = [modulusLength + 1, publicExponent, modulusLength + 1, prime + 1, prime + 1, prime + 1, prime, prime];
        return Pkcs8Length(RsaAlgorithmLength, DerLength(VersionLength + lengths.Sum(DerLength)));
    }

    // ECPrivateKey (RFC 5915).
    private static int EcPkcs8Length(int curveLength, int pointLength)
    {
        var privateKey = DerLength((pointLength - 1) / 2); // It is as long as one coordinate.
        var publicKey = DerLength(DerLength(1 + pointLength)); // A tagged BIT STRING, whose first byte counts the unused bits.
        return Pkcs8Length(EcOidLength + curveLength, DerLength(VersionLength + privateKey + publicKey));
    }

    private static int Pkcs8Length(int algorithmLength, int keyLength) => DerLength(VersionLength + DerLength(algorithmLength) + DerLength(keyLength));

    // Adds the length of DER's header: 2 to 4 bytes. Longer headers begin at 64 KiB, and no key is that large.
    private static int DerLength(int content) =>
        content switch
        {
            < 0x80 => 2 + content,
            < 0x100 => 3 + content,
            _ => 4 + content,
        };
}
