using System.Formats.Asn1;
using Strongroom.Crypto;
using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Keys;

/// <summary>Encrypt and Decrypt. They run in this process, because the objects leave the HSMs anyway.</summary>
public static class KmipCipher
{
    /// <returns>The fields of the response after the object's identifier.</returns>
    public static Ttlv?[] Run(KmipRequest request, AttributeSet attributes, Ttlv content)
    {
        var parameters = request.Payload.Find(CryptographicParameters, ItemType.Structure)
            ?? attributes[CryptographicParameters]
            ?? Ttlv.Of(CryptographicParameters);
        if (parameters.Find(CryptographicAlgorithm, ItemType.Enumeration) is { } named && named.Number != attributes[CryptographicAlgorithm]?.Number)
        {
            throw Refusals.Invalid("The CryptographicAlgorithm of the parameters is not that of the key.");
        }

        parameters.Only(AttributeRule.CipherFields);
        return (attributes.Type, attributes[CryptographicAlgorithm]?.Choice<Algorithm>(), request.Operation) switch
        {
            (ObjectType.SymmetricKey, Algorithm.Aes, _) when ObjectContent.MaterialOf(content) is (KeyFormat.Raw, { Length: 16 or 24 or 32 } key) =>
                AesCipher.Run(request, parameters, key.Span),
            (ObjectType.PublicKey, Algorithm.Rsa, Operation.Encrypt) or (ObjectType.PrivateKey, Algorithm.Rsa, Operation.Decrypt) =>
            [
                Ttlv.Of(Data, RunRsa(request, parameters, attributes, content)),
            ],
            _ => throw Refusals.Of(
                Reason.IllegalOperation,
                "The server encrypts with AES keys and RSA public keys, and decrypts with AES keys and RSA private keys."
            ),
        };
    }

    /// <summary>Whether the object is an RSA key whose exponent is below 65537.</summary>
    public static bool HasSmallExponent(KmipRequest request, AttributeSet attributes, Ttlv content)
    {
        var isRsaKey = AsymmetricKeys.IsRsa(attributes) && attributes.Type is (ObjectType.PublicKey or ObjectType.PrivateKey);
        using var key = isRsaKey ? OpenRsaKey(attributes, content, request.Batch) : null;
        using var exponent = key is { Curve: null, Raw: null } ? key.ReadNumber("e") : null;
        return exponent is not null && new System.Numerics.BigInteger(exponent.Span, isUnsigned: true) < 65537;
    }

    internal static AwsException Failure => Refusals.Of(Reason.CryptographicFailure, "The length, padding or tag of the data is wrong.");

    private static ReadOnlyMemory<byte> RunRsa(KmipRequest request, Ttlv parameters, AttributeSet attributes, Ttlv content)
    {
        parameters.Only(CryptographicAlgorithm, PaddingMethod, HashingAlgorithm, MaskGenerator, MaskGeneratorHashingAlgorithm, PSource);
        const int Mgf1 = 1;
        if (parameters.Choice<Padding>(PaddingMethod) != Padding.Oaep || parameters.Find(MaskGenerator, ItemType.Enumeration) is { Number: not Mgf1 })
        {
            throw Refusals.Of(Reason.FeatureNotSupported, "RSA needs the padding OAEP with MGF1.");
        }

        var hash = DigestOf(parameters, HashingAlgorithm);
        var maskHash = DigestOf(parameters, MaskGeneratorHashingAlgorithm);
        var label = parameters.Find(PSource, ItemType.ByteString)?.Bytes ?? default;
        var scheme = RsaEncryption.Oaep(hash, maskHash, label);
        var data = request.Payload.Only(UniqueIdentifier, CryptographicParameters, Data).Require(Data, ItemType.ByteString).Bytes.Span;
        using var key = OpenRsaKey(attributes, content, request.Batch);
        if (key is not { SignatureSize: >= 256 and <= 1024 })
        {
            throw Refusals.Of(Reason.CryptographicFailure, "RSA needs a key of 2048 to 8192 bits.");
        }

        var output = request.Batch.NewSecret(key.SignatureSize);
        var length = output.Length; // A ciphertext fills the buffer. Decryption reports a shorter length.
        var isDone = request.Operation == Operation.Encrypt ? key.TryEncrypt(scheme, data, output) : key.TryDecrypt(scheme, data, output, out length);
        return isDone ? output.AsMemory(0, length) : throw Failure;
    }

    private static EvpKey? OpenRsaKey(AttributeSet attributes, Ttlv content, KmipBatch secrets)
    {
        var (format, material) = ObjectContent.MaterialOf(content);
        if (attributes.Type == ObjectType.PrivateKey)
        {
            return EvpKey.FromPkcs8(AsymmetricKeys.Convert(attributes, format, material.Span, KeyFormat.Pkcs8, secrets).Span);
        }

        // PKCS#1's RSAPublicKey is a sequence of the modulus and the exponent.
        var pkcs1 = AsymmetricKeys.Convert(attributes, format, material.Span, KeyFormat.Pkcs1, secrets);
        var numbers = new AsnReader(pkcs1, AsnEncodingRules.DER).ReadSequence();
        var modulus = numbers.ReadInteger().ToByteArray(isUnsigned: true);
        var exponent = numbers.ReadInteger().ToByteArray(isUnsigned: true);
        return EvpKey.OpenRsaPublic(modulus, exponent);
    }

    // SHA-1 is the default of PKCS#1 and KMIP.
    private static DigestAlgorithm DigestOf(Ttlv parameters, KmipTag field) =>
        parameters.Choice<Hashing>(field) switch
        {
            null or Hashing.Sha1 => DigestAlgorithm.Sha1,
            Hashing.Sha224 => DigestAlgorithm.Sha224,
            Hashing.Sha256 => DigestAlgorithm.Sha256,
            Hashing.Sha384 => DigestAlgorithm.Sha384,
            _ => DigestAlgorithm.Sha512,
        };
}
