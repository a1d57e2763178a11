using System.Security.Cryptography;

namespace Strongroom.Vault;

/// <summary>One of Vault's key types for signatures, and its KMS key spec.</summary>
/// <param name="CurveBits">0 unless the key is for ECDSA</param>
internal sealed record SigningKeyType(string Name, string Spec, int CurveBits = 0)
{
    public const string Usage = "SIGN_VERIFY";

    public static SigningKeyType[] All { get; } =
    [
        new("ed25519", "ECC_NIST_EDWARDS25519"),
        new("ecdsa-p256", "ECC_NIST_P256", 256),
        new("ecdsa-p384", "ECC_NIST_P384", 384),
        new("ecdsa-p521", "ECC_NIST_P521", 521),
        new("rsa-2048", "RSA_2048"),
        new("rsa-3072", "RSA_3072"),
        new("rsa-4096", "RSA_4096"),
    ];

    public bool IsEd25519 => Name == "ed25519";

    /// <summary>Returns the type that a request for a new key names. Null for a symmetric key.</summary>
    public static SigningKeyType? FromRequest(JsonObject request)
    {
        var name = request.Text("type");
        if (name is null or "" or TransitEngine.KeyType)
        {
            return null;
        }

        return Array.Find(All, type => type.Name == name)
            ?? throw Parameters.Invalid(
                $"key type {name} is not supported here: use {TransitEngine.KeyType}, {string.Join(", ", All.Select(type => type.Name))}"
            );
    }

    /// <summary>Returns the type for the metadata of a KMS key, or null.</summary>
    public static SigningKeyType? FromKmsMetadata(JsonNode key) =>
        $"{key["KeyUsage"]}" == Usage ? Array.Find(All, type => type.Spec == $"{key["KeySpec"]}") : null;

    /// <summary>Describes a version of a key as Vault does.</summary>
    /// <param name="publicKey">SubjectPublicKeyInfo</param>
    public JsonObject Describe(byte[] publicKey, DateTimeOffset created) =>
        new()
        {
            ["name"] = CurveBits > 0 ? $"P-{CurveBits}" : Name,
            ["creation_time"] = $"{created.UtcDateTime:s}Z",
            ["certificate_chain"] = "",
            ["public_key"] = Encode(publicKey),
        };

    /// <summary>Converts a SubjectPublicKeyInfo to Vault's text: the raw key for Ed25519, and otherwise PEM.</summary>
    public string Encode(byte[] publicKey) =>
        IsEd25519 ? Convert.ToBase64String(publicKey.AsSpan(^32)) : PemEncoding.WriteString("PUBLIC KEY", publicKey) + "\n";
}
