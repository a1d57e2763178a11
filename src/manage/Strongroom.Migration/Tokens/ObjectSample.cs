using System.Formats.Asn1;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X9;
using Org.BouncyCastle.Math;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>A result by which copies of an object can be looked up. It proves nothing: <see cref="ObjectComparison"/> does that.</summary>
/// <param name="Method">Only samples with the same method can be compared. Empty if the object allows none.</param>
/// <param name="Results">A copy has at least one of them.</param>
internal sealed record ObjectSample(string Method, string[] Results)
{
    public const string NoMethod = "";
    private const string Point = "point";
    private static readonly ObjectSample None = new(NoMethod, []);

    public static ObjectSample Of(TokenObject item, byte[] challenge)
    {
        var key = item.Attributes;
        var isSecretKey = key.Class == Ck.Class.SecretKey;
        var signs = key.IsTrue(Sign) && !key.IsTrue(AlwaysAuthenticate);
        var hash = challenge[^28..]; // 224 bits, for ECDSA
        byte[] DecodePoint() => AsnDecoder.ReadOctetString(key[EcPoint], AsnEncodingRules.DER, out _);
        byte[] SignWith(Ck.Mechanism mechanism, byte[] data) => item.Owner.Sign(mechanism, item.Handle, data);
        byte[] EncryptChallenge() => item.Owner.Encrypt(Ck.Mechanism.AesEcb, item.Handle, challenge);
        try
        {
            return key.KeyType switch
            {
                _ when !item.IsSecret => From("value", [.. key[Value], .. key[Modulus], .. key[EcPoint]]),
                _ when key[Modulus] is not [] => From("modulus", key[Modulus]),
                Ck.KeyType.Ec when key[EcPoint] is not [] => From(Point, DecodePoint()),
                Ck.KeyType.Ec when signs => RecoverPublicPoints(key[EcParameters], hash, SignWith(Ck.Mechanism.Ecdsa, hash)),
                Ck.KeyType.Edwards when signs => From("signature", SignWith(Ck.Mechanism.Eddsa, challenge)),
                Ck.KeyType.Aes when key.IsTrue(Encrypt) => From("encryption", EncryptChallenge()),
                _ when isSecretKey && signs => From("MAC", SignWith(Ck.Mechanism.Sha256Hmac, challenge)),
                _ => None,
            };
        }
        catch (Exception refused) when (refused is Pkcs11Exception { IsTokenLost: false } or AsnContentException or ArgumentException or ArithmeticException)
        {
            return None;
        }
    }

    /// <summary>Computes the two possible public points from an ECDSA signature (SEC 1, 4.1.6).</summary>
    /// <remarks>Most tokens don't show the public point of a private key.</remarks>
    public static ObjectSample RecoverPublicPoints(byte[] parameters, byte[] hash, byte[] signature)
    {
        var oid = AsnDecoder.ReadObjectIdentifier(parameters, AsnEncodingRules.DER, out _);
        var half = signature.Length / 2;
        if (ECNamedCurveTable.GetByOid(new DerObjectIdentifier(oid)) is not { } curve)
        {
            return None;
        }

        // The public point is (s * R - hash * G) / r. The signature has only the x of R, so R can have either sign.
        var r = new BigInteger(sign: 1, signature, 0, half);
        var s = new BigInteger(sign: 1, signature, half, half);
        var rInverse = r.ModInverse(curve.N);
        var noncePoint = curve.Curve.DecodePoint((byte[])[2, .. signature[..half]]); // R. The 2 marks a compressed point.
        var nonceTerm = noncePoint.Multiply(s.Multiply(rInverse).Mod(curve.N));
        var hashTerm = curve.G.Multiply(new BigInteger(1, hash).Multiply(rInverse).Mod(curve.N));
        var candidates = new[] { nonceTerm, nonceTerm.Negate() }.Select(term => term.Subtract(hashTerm));
        return new(Point, [.. candidates.Select(point => Convert.ToHexString(point.GetEncoded(compressed: false)))]);
    }

    private static ObjectSample From(string method, byte[] result) => new(method, [Convert.ToHexString(result)]);
}
