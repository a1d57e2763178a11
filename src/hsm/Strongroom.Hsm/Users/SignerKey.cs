using System.Formats.Asn1;

namespace Strongroom.Hsm.Users;

/// <summary>
/// A user's public key for approvals and multi-factor logins, in the form of X.509 (SubjectPublicKeyInfo, RFC 5280 4.1.2.7). The signed
/// values have 32 bytes. RSA (2048 to 4096 bits; CloudHSM uses 2048) signs them as a SHA-256 digest with PKCS#1 v1.5. P-256 signs them as a
/// digest with ECDSA (DER). Ed25519 signs them as the message. <c>openssl pkeyutl -sign</c> does the same for each type of key.
/// </summary>
internal static class SignerKey
{
    /// <summary>Length of the signed values, in bytes.</summary>
    public const int ValueSize = 32;

    private const int MaxLength = 1024;
    private const int MinRsaBits = 2048;
    private const int MaxRsaBits = 4096;
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string Ec = "1.2.840.10045.2.1";
    private const string P256 = "1.2.840.10045.3.1.7";
    private const string Edwards = "1.3.101.112";

    public static bool IsSupportedKey(ReadOnlyMemory<byte> info)
    {
        using EvpKey? key = TryOpen(info);
        return key is not null;
    }

    /// <summary>Returns the value that a user signs for this data: its SHA-256.</summary>
    public static byte[] HashToSign(ReadOnlySpan<byte> data)
    {
        byte[] hash = new byte[ValueSize];
        Digest.Compute(DigestAlgorithm.Sha256, data, hash);
        return hash;
    }

    /// <summary>Returns the SHA-256 as <c>sha256sum</c> prints it.</summary>
    public static string Fingerprint(ReadOnlySpan<byte> info) => Convert.ToHexStringLower(HashToSign(info));

    /// <summary>Identifies a valid key in any encoding: by its RSA modulus, EC x coordinate or Ed25519 point.</summary>
    public static string IdentityOf(ReadOnlyMemory<byte> info)
    {
        AsnReader body = new AsnReader(info, AsnEncodingRules.DER).ReadSequence();
        string oid = body.ReadSequence().ReadObjectIdentifier();
        byte[] bits = body.ReadBitString(out _);
        return oid switch
        {
            Rsa => Convert.ToHexString(new AsnReader(bits, AsnEncodingRules.DER).ReadSequence().ReadIntegerBytes().Span),
            Ec => Convert.ToHexString(bits, offset: 1, length: 32), // x follows the byte for the point's format.
            _ => Convert.ToHexString(bits),
        };
    }

    /// <summary>Whether a signature was made by this key over this value of 32 bytes.</summary>
    public static bool Verify(ReadOnlyMemory<byte> info, ReadOnlySpan<byte> value, ReadOnlySpan<byte> signature)
    {
        using EvpKey? key = value.Length == ValueSize ? TryOpen(info) : null;
        if (key is null)
        {
            return false;
        }

        if (key.Raw is not null) // Ed25519
        {
            return key.VerifyWhole(value, signature);
        }

        if (key.Curve is null) // RSA
        {
            return key.Verify(SignatureScheme.Pkcs1(DigestAlgorithm.Sha256), value, signature);
        }

        Span<byte> plain = stackalloc byte[key.SignatureSize];
        return EcdsaSignature.TryFromDer(signature, plain) && key.Verify(SignatureScheme.Ecdsa, value, plain);
    }

    private static EvpKey? TryOpen(ReadOnlyMemory<byte> info)
    {
        try
        {
            return info.Length <= MaxLength ? Open(info) : null;
        }
        catch (Exception broken) when (broken is AsnContentException or CryptoException or ArgumentException)
        {
            return null; // every error means that the bytes are not a valid key
        }
    }

    private static EvpKey? Open(ReadOnlyMemory<byte> info)
    {
        var reader = new AsnReader(info, AsnEncodingRules.DER);
        AsnReader body = reader.ReadSequence();
        reader.ThrowIfNotEmpty();
        AsnReader algorithm = body.ReadSequence();
        byte[] keyBytes = body.ReadBitString(out int unusedBits);
        body.ThrowIfNotEmpty();
        string oid = algorithm.ReadObjectIdentifier();
        return oid switch
        {
            _ when unusedBits != 0 => null,
            Rsa => OpenRsa(keyBytes),
            Ec when algorithm.ReadObjectIdentifier() == P256 => EvpKey.TryOpenEcPublic(EcCurve.P256, keyBytes, out EvpKey? key) ? key : null,
            Edwards when keyBytes.Length == RawCurve.KeySize => EvpKey.OpenRawPublic(RawCurve.Ed25519, keyBytes),
            _ => null,
        };
    }

    private static EvpKey? OpenRsa(byte[] bits)
    {
        AsnReader numbers = new AsnReader(bits, AsnEncodingRules.DER).ReadSequence();
        System.Numerics.BigInteger modulus = numbers.ReadInteger();
        System.Numerics.BigInteger exponent = numbers.ReadInteger();
        bool isModulusValid = modulus.Sign > 0 && modulus.GetBitLength() is >= MinRsaBits and <= MaxRsaBits;
        bool isExponentValid = exponent >= 65537 && !exponent.IsEven && exponent.GetBitLength() <= 64;
        return isModulusValid && isExponentValid ? EvpKey.OpenRsaPublic(modulus.ToByteArray(isUnsigned: true), exponent.ToByteArray(isUnsigned: true)) : null;
    }
}
