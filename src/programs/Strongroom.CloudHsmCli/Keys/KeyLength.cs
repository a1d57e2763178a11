using System.Formats.Asn1;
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
    // FIPS 204, table 2: the lengths of the public and the private key in bytes.
    private static readonly Dictionary<ulong, (int Public, int Private)> MlDsa = new()
    {
        [1] = (1312, 2560),
        [2] = (1952, 4032),
        [3] = (2592, 4896),
    };

    /// <summary>Returns the value of key-length-bytes, or null if it can't be computed.</summary>
    /// <param name="read">Returns the value of an attribute, or an empty value if the key does not have it.</param>
    public static JsonNode? Of(Func<ulong, ReadOnlyMemory<byte>> read)
    {
        var isPrivate = AttributeValue.ReadNumber(read(Cka.Class).Span) == KeyClass.Private.Number;
        if (read(Cka.Modulus) is { Length: > 0 } modulus)
        {
            return isPrivate ? Pkcs8OfRsa(modulus.Length, read(Cka.PublicExponent).Length) : 2 * modulus.Length;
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

            return Curve.Of(curve.Span) is { IsEdwards: true } ? Pkcs8OfEd25519 : Pkcs8OfEc(curve.Span, pointLength);
        }

        if (read(Cka.ParameterSet) is { Length: > 0 } set && MlDsa.TryGetValue(AttributeValue.ReadNumber(set.Span), out var sizes))
        {
            return isPrivate ? sizes.Private : sizes.Public;
        }

        return null;
    }

    private const int Pkcs8OfEd25519 = 48; // RFC 8410, section 7

    // DER adds a zero byte if the highest bit is set: always for modulus and primes, and for half of the others.
    private static int Pkcs8OfRsa(int modulus, int exponent)
    {
        const byte high = 0x80;
        const byte low = 0x01;
        (int Size, byte First)[] integers =
        [
            (modulus, high), // n
            (exponent, low), // e
            (modulus, high), // d
            (modulus / 2, high), // p
            (modulus / 2, high), // q
            (modulus / 2, high), // dP
            (modulus / 2, low), // dQ
            (modulus / 2, low), // qInv
        ];
        var key = new AsnWriter(AsnEncodingRules.DER);
        using (key.PushSequence())
        {
            key.WriteInteger(0);
            foreach (var (size, first) in integers)
            {
                key.WriteIntegerUnsigned(DummyInteger(size, first));
            }
        }

        return Pkcs8("1.2.840.113549.1.1.1", writer => writer.WriteNull(), key.Encode());
    }

    private static int Pkcs8OfEc(ReadOnlySpan<byte> curve, int pointLength)
    {
        var key = new AsnWriter(AsnEncodingRules.DER);
        using (key.PushSequence())
        {
            key.WriteInteger(1); // The version of ECPrivateKey (RFC 5915).
            key.WriteOctetString(new byte[(pointLength - 1) / 2]); // The private key is as long as one coordinate.
            using (key.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 1)))
            {
                key.WriteBitString(new byte[pointLength]);
            }
        }

        var parameters = curve.ToArray();
        return Pkcs8("1.2.840.10045.2.1", writer => writer.WriteEncodedValue(parameters), key.Encode());
    }

    private static int Pkcs8(string algorithm, Action<AsnWriter> parameters, byte[] key)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(algorithm);
                parameters(writer);
            }

            writer.WriteOctetString(key);
        }

        return writer.GetEncodedLength();
    }

    private static byte[] DummyInteger(int size, byte first)
    {
        var bytes = new byte[Math.Max(size, 1)];
        bytes[0] = first;
        return bytes;
    }
}
