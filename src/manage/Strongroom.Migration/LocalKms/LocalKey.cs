using System.Security.Cryptography.Pkcs;
using Strongroom.KeyFiles;
using Strongroom.Migration.KmsKeys;
using Strongroom.Pkcs11;

namespace Strongroom.Migration.LocalKms;

/// <summary>A key of a seed file of local-kms.</summary>
/// <param name="Material">The bytes of a secret key, or a private key in PKCS#8.</param>
/// <param name="PublicKey">The SubjectPublicKeyInfo. Null for a secret key, and for ML-DSA.</param>
internal sealed record LocalKey(string Spec, string Usage, byte[] Material, byte[]? PublicKey)
{
    private const string Ed25519 = "ECC_NIST_EDWARDS25519";

    public bool IsSecretKey => Spec == ImportedMaterial.Symmetric || Usage == "GENERATE_VERIFY_MAC";

    /// <summary>Returns null if the entry has no material because local-kms waits for an import.</summary>
    /// <exception cref="FormatException">The material is missing, can't be read, or is not of the entry's spec.</exception>
    public static LocalKey? Read(SeedEntry entry)
    {
        var statedSpec = entry.Metadata.Field("KeySpec");
        var key = ReadMaterial(entry, statedSpec);
        if (key is not null && statedSpec != "" && statedSpec != key.Spec)
        {
            throw new FormatException($"its spec is {statedSpec}, but its material is {key.Spec}");
        }

        return key;
    }

    // The material must not appear in a log.
    public override string ToString() => Spec;

    private static LocalKey? ReadMaterial(SeedEntry entry, string statedSpec)
    {
        if (entry.Material["BackingKeys"] is JsonArray and [.., JsonValue newest])
        {
            var isHmac = entry.List == "Hmac" || statedSpec.StartsWith("HMAC", StringComparison.Ordinal);
            return ReadSecret(isHmac, newest.ToString());
        }

        if (PemOf(entry.Material) is { Length: > 0 } pem)
        {
            var usage = entry.Metadata.Field("KeyUsage") is { Length: > 0 } stated ? stated : "SIGN_VERIFY";
            return ReadPair(entry.List, statedSpec, usage, pem);
        }

        return entry.Metadata.Field("Origin") == ImportedMaterial.ExternalOrigin
            ? null
            : throw new FormatException("it has neither a list BackingKeys nor a PrivateKeyPem");
    }

    // Returns the private key in PEM, or "". Ethereum forks of local-kms have a secp256k1 secret in PrivateKeyHex.
    private static string PemOf(JsonObject material)
    {
        var secret = material["PrivateKeyPem"] is null ? material.Field("PrivateKeyHex") : "";
        if (secret is "")
        {
            return material.Field("PrivateKeyPem");
        }

        if (secret.Length != 64 || !secret.All(char.IsAsciiHexDigit))
        {
            throw new FormatException("PrivateKeyHex must be 64 hexadecimal digits");
        }

        var ecPrivateKey = Convert.FromHexString($"302E0201010420{secret}A00706052B8104000A"); // DER, as in RFC 5915
        return PemEncoding.WriteString("EC PRIVATE KEY", ecPrivateKey);
    }

    private static LocalKey ReadSecret(bool isHmac, string digits)
    {
        var bits = digits.All(char.IsAsciiHexDigit) ? 4 * digits.Length : 0;
        return (isHmac, bits) switch
        {
            (true, 224 or 256 or 384 or 512) => new($"HMAC_{bits}", "GENERATE_VERIFY_MAC", Convert.FromHexString(digits), PublicKey: null),
            (false, 256) => new(ImportedMaterial.Symmetric, "ENCRYPT_DECRYPT", Convert.FromHexString(digits), PublicKey: null),
            _ => throw new FormatException($"its backing key must be {(isHmac ? "56, 64, 96 or 128" : "64")} hexadecimal digits"),
        };
    }

    private static LocalKey ReadPkcs8Pair(string spec, string usage, string pem)
    {
        using var file = new PemFile(pem);
        var der = file.Blocks is [var first, ..] ? first.Der : throw new CryptographicException();
        Pkcs8PrivateKeyInfo.Decode(der, out _, skipCopy: true); // throws if it is not PKCS#8
        using var edwards = spec == Ed25519 ? FileKey.FromPkcs8(label: "", der) : null;
        var hasWrongType = spec == Ed25519 && edwards?.Type != Ckk.EcEdwards;
        return hasWrongType ? throw new CryptographicException() : new(spec, usage, [.. der], edwards?.PublicKey);
    }

    private static LocalKey ReadPair(string listName, string statedSpec, string usage, string pem)
    {
        try
        {
            // .NET has no classes for these keys.
            if (statedSpec is Ed25519 or "ML_DSA_44" or "ML_DSA_65" or "ML_DSA_87")
            {
                return ReadPkcs8Pair(statedSpec, usage, pem);
            }

            var isRsa = listName == "Rsa" || statedSpec.StartsWith("RSA", StringComparison.Ordinal);
            using var key = FileKey.FromText(pem, isRsa ? Ckk.Rsa : Ckk.Ec);
            using AsymmetricAlgorithm pair = key.Type == Ckk.Rsa ? RSA.Create() : ECDsa.Create();
            pair.ImportSubjectPublicKeyInfo(key.PublicKey, out _);
            var spec = pair switch
            {
                ECDsa ec when ec.ExportParameters(false).Curve.Oid.Value == "1.3.132.0.10" => "ECC_SECG_P256K1",
                ECDsa => $"ECC_NIST_P{pair.KeySize}",
                _ => $"RSA_{pair.KeySize}",
            };
            return new(spec, usage, [.. key.PrivateKey], key.PublicKey);
        }
        catch (Exception wrong) when (wrong is ArgumentException or CryptographicException)
        {
            throw new FormatException($"PrivateKeyPem is not a private key of the kind {(statedSpec is "" ? listName : statedSpec)}", wrong);
        }
    }
}
