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
    private const string Point = "point";
    private static readonly ObjectSample None = new("", []);

    public static ObjectSample Of(TokenObject item, byte[] challenge)
    {
        var key = item.Attributes;
        var token = item.Owner;
        var signs = key.Is(Sign) && !key.Is(AlwaysAuthenticate);
        try
        {
            if (!item.IsSecret)
            {
                return From("value", [.. key[Value], .. key[Modulus], .. key[EcPoint]]);
            }

            if (key[Modulus] is not [])
            {
                return From("modulus", key[Modulus]);
            }

            if (key.KeyType == Ck.KeyType.Ec && key[EcPoint] is not [])
            {
                return From(Point, AsnDecoder.ReadOctetString(key[EcPoint], AsnEncodingRules.DER, out _));
            }

            if (key.KeyType == Ck.KeyType.Ec && signs)
            {
                return OfSignature(key[EcParameters], challenge[^28..], token.Sign(Ck.Mechanism.Ecdsa, item.Handle, challenge[^28..]));
            }

            if (key.KeyType == Ck.KeyType.Edwards && signs)
            {
                return From("signature", token.Sign(Ck.Mechanism.Eddsa, item.Handle, challenge));
            }

            if (key.KeyType == Ck.KeyType.Aes && key.Is(Encrypt))
            {
                return From("encryption", token.Encrypt(Ck.Mechanism.AesEcb, item.Handle, challenge));
            }

            if (key.Class == Ck.Class.SecretKey && signs)
            {
                return From("MAC", token.Sign(Ck.Mechanism.Sha256Hmac, item.Handle, challenge));
            }

            return None;
        }
        catch (Exception refused) when (refused is Pkcs11Exception { IsTokenLost: false } or AsnContentException or ArgumentException or ArithmeticException)
        {
            return None;
        }
    }

    /// <summary>Most tokens hide the point of a private key. An ECDSA signature leaves two candidates for it (SEC 1, 4.1.6).</summary>
    public static ObjectSample OfSignature(byte[] parameters, byte[] hash, byte[] signature)
    {
        var oid = AsnDecoder.ReadObjectIdentifier(parameters, AsnEncodingRules.DER, out _);
        var half = signature.Length / 2;
        if (ECNamedCurveTable.GetByOid(new DerObjectIdentifier(oid)) is not { } curve)
        {
            return None;
        }

        var inverse = new BigInteger(1, signature, 0, half).ModInverse(curve.N);
        var ofNonce = curve
            .Curve.DecodePoint((byte[])[2, .. signature[..half]])
            .Multiply(new BigInteger(1, signature, half, half).Multiply(inverse).Mod(curve.N));
        var ofHash = curve.G.Multiply(new BigInteger(1, hash).Multiply(inverse).Mod(curve.N));
        return new(Point, [.. new[] { ofNonce, ofNonce.Negate() }.Select(candidate => Convert.ToHexString(candidate.Subtract(ofHash).GetEncoded(false)))]);
    }

    private static ObjectSample From(string method, byte[] result) => new(method, [Convert.ToHexString(result)]);
}
