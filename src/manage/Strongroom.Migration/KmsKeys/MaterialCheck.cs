using System.Security.Cryptography.Pkcs;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;
using Strongroom.KeyFiles;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Computes from key material what a KMS answers for a key with this material: a MAC or the public key.</summary>
internal static class MaterialCheck
{
    public static bool IsHmac(string spec) => spec.StartsWith("HMAC_", StringComparison.Ordinal);

    /// <summary>Returns the MAC of the message, or the SubjectPublicKeyInfo.</summary>
    public static async Task<byte[]> GetMacOrPublicKeyAsync(MigrationKms kms, string key, string spec, byte[] message)
    {
        var request = new JsonObject
        {
            ["Message"] = Convert.ToBase64String(message),
            ["MacAlgorithm"] = spec.Replace("HMAC_", "HMAC_SHA_", StringComparison.Ordinal),
        };
        var answer = await (IsHmac(spec) ? kms.CallAsync("GenerateMac", key, request) : kms.CallAsync("GetPublicKey", key));
        return Convert.FromBase64String(answer.Field(IsHmac(spec) ? "Mac" : "PublicKey"));
    }

    /// <summary>Whether an answer of <see cref="GetMacOrPublicKeyAsync"/> fits the material. Null if unknown.</summary>
    public static bool? MatchesAnswer(string spec, byte[] material, byte[] message, byte[] answer)
    {
        try
        {
            return Compute(spec, material, message) is { } computed ? answer.AsSpan().EndsWith(computed) : null;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    // For ML-DSA, the result is only the end of the SubjectPublicKeyInfo.
    private static byte[]? Compute(string spec, byte[] material, byte[] message) =>
        spec switch
        {
            "HMAC_224" => Hmac224(material, message),
            "HMAC_256" or "HMAC_384" or "HMAC_512" => CryptographicOperations.HmacData(new HashAlgorithmName($"SHA{spec[^3..]}"), material, message),
            "ML_DSA_44" => MlDsaPublicKey(MLDsaParameters.ml_dsa_44, material),
            "ML_DSA_65" => MlDsaPublicKey(MLDsaParameters.ml_dsa_65, material),
            "ML_DSA_87" => MlDsaPublicKey(MLDsaParameters.ml_dsa_87, material),
            ['R', 'S', 'A', ..] or ['E', 'C', 'C', ..] => PublicKey(material),
            _ => null,
        };

    private static byte[] Hmac224(byte[] key, byte[] message)
    {
        var hmac = new HMac(new Sha224Digest());
        var mac = new byte[hmac.GetMacSize()];
        hmac.Init(new KeyParameter(key));
        hmac.BlockUpdate(message);
        hmac.DoFinal(mac);
        return mac;
    }

    private static byte[] PublicKey(byte[] pkcs8)
    {
        using var key = FileKey.FromPkcs8(label: "", pkcs8) ?? throw new CryptographicException();
        return key.PublicKey;
    }

    // Returns null unless the private key is encoded as a seed (RFC 9881, section 6).
    private static byte[]? MlDsaPublicKey(MLDsaParameters parameters, byte[] pkcs8)
    {
        var privateKey = Pkcs8PrivateKeyInfo.Decode(pkcs8, out _, skipCopy: true).PrivateKeyBytes.Span;
        return privateKey is [0x80, 32, .. { Length: 32 } seed] // the tag [0], the length, and the seed
            ? MLDsaPrivateKeyParameters.FromSeed(parameters, seed.ToArray()).GetPublicKeyEncoded()
            : null;
    }
}
