using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Server.Migration.KmsKeys;

namespace Strongroom.Server.Migration.LocalKms;

/// <summary>A key of a seed file of local-kms.</summary>
/// <param name="Spec">The KMS's key spec.</param>
/// <param name="Usage">The KMS's key usage.</param>
/// <param name="Material">The bytes of a secret key, or a private key in PKCS#8.</param>
/// <param name="PublicKey">The SubjectPublicKeyInfo. Null for a secret key.</param>
internal sealed record LocalKey(string Spec, string Usage, byte[] Material, byte[]? PublicKey)
{
    /// <summary>Returns null if the entry has no material. local-kms then waits for an import too.</summary>
    /// <param name="kind">The name of the entry's list: Aes, Hmac, Rsa or Ecc.</param>
    /// <param name="entry">The entry.</param>
    /// <exception cref="FormatException">The material can't be read.</exception>
    public static LocalKey? Read(string kind, JsonObject entry)
    {
        if (entry["BackingKeys"] is JsonArray and [.., JsonValue newest])
        {
            var secret = Convert.FromHexString(newest.ToString());
            if (kind == "Hmac" && (entry["Metadata"] as JsonObject)?.Field("KeySpec") is { Length: > 0 } stated && stated != $"HMAC_{8 * secret.Length}")
            {
                throw new FormatException($"its spec is {stated}, but its backing key has {8 * secret.Length} bits");
            }

            return kind == "Hmac"
                ? new($"HMAC_{8 * secret.Length}", "GENERATE_VERIFY_MAC", secret, null)
                : new(ImportedMaterial.Symmetric, "ENCRYPT_DECRYPT", secret, null);
        }

        if (entry.Field("PrivateKeyPem") is not { Length: > 0 } pem)
        {
            return null;
        }

        try
        {
            using AsymmetricAlgorithm pair = kind == "Rsa" ? RSA.Create() : ECDsa.Create();
            pair.ImportFromPem(pem);
            var spec = pair switch
            {
                ECDsa ec when ec.ExportParameters(false).Curve.Oid.Value == "1.3.132.0.10" => "ECC_SECG_P256K1",
                ECDsa => $"ECC_NIST_P{pair.KeySize}",
                _ => $"RSA_{pair.KeySize}",
            };
            var usage = (entry["Metadata"] as JsonObject)?.Field("KeyUsage") is { Length: > 0 } named ? named : "SIGN_VERIFY";
            return new(spec, usage, pair.ExportPkcs8PrivateKey(), pair.ExportSubjectPublicKeyInfo());
        }
        catch (Exception wrong) when (wrong is ArgumentException or CryptographicException)
        {
            throw new FormatException($"PrivateKeyPem is not a private key of the kind {kind}", wrong);
        }
    }

    // The material must not appear in a log.
    public override string ToString() => Spec;
}
