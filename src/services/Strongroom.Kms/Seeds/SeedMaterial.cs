using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Crypto;
using Strongroom.KeyFiles;
using Strongroom.Pkcs11;

namespace Strongroom.Kms.Seeds;

/// <summary>Reads the key material of a seed file.</summary>
public static class SeedMaterial
{
    /// <summary>Returns the bytes of a secret key, or a private key in PKCS#8.</summary>
    /// <exception cref="FormatException">The material can't be read, or is of another kind.</exception>
    public static byte[] Read(KmsKeySpec spec, string? material, string? privateKey)
    {
        if (spec.SecretLength is { } length)
        {
            return ReadSecret(length, material, privateKey);
        }

        if (privateKey is null || material is not null)
        {
            throw new FormatException($"a key of spec {spec.Name} takes \"private_key\", not \"material\"");
        }

        try
        {
            if (spec.ParameterSet is null) // not a post-quantum key
            {
                var rsaOrEc = spec.Curve is null ? Ckk.Rsa : Ckk.Ec;
                using var key = FileKey.FromText(privateKey, spec.IsEd25519 ? Ckk.EcEdwards : rsaOrEc);
                return HasSizeAndCurveOf(spec, key) ? [.. key.PrivateKey] : throw new CryptographicException("it has another size or curve");
            }

            using var file = new PemFile(privateKey);
            var der = file.Blocks is [var block] ? block.Der : throw new CryptographicException("it must have exactly one PEM block");
            Pkcs8PrivateKeyInfo.Decode(der, out _, skipCopy: true);
            return [.. der];
        }
        catch (Exception wrong) when (wrong is ArgumentException or CryptographicException)
        {
            throw new FormatException($"\"private_key\" is not a private key in PEM of the spec {spec.Name}: {wrong.Message.TrimEnd('.')}", wrong);
        }
    }

    public static byte[] ReadSecret(int length, string? material, string? privateKey)
    {
        if (privateKey is not null)
        {
            throw new FormatException("a secret key takes \"material\", not \"private_key\"; check \"spec\"");
        }

        return material?.Length == 2 * length && material.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(material)
            : throw new FormatException($"its material must be {2 * length} hexadecimal digits");
    }

    private static bool HasSizeAndCurveOf(KmsKeySpec spec, FileKey key)
    {
        var publicKey = PublicKey.CreateFromSubjectPublicKeyInfo(key.PublicKey, out _);
        using var rsa = publicKey.GetRSAPublicKey();
        var hasSize = rsa?.KeySize == spec.RsaBits; // Both are null for other types of key.
        return hasSize && (spec.Curve is null || EcCurve.FromOid(publicKey.EncodedParameters?.RawData) == spec.Curve);
    }
}
