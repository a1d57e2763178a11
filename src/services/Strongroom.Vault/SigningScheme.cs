using System.Security.Cryptography;

namespace Strongroom.Vault;

/// <summary>Translates the hash and padding options of Vault's sign and verify into the input of the KMS.</summary>
internal sealed class SigningScheme
{
    public static readonly string[] HashesOfVault =
    [
        "none",
        "sha1",
        "sha2-224",
        "sha2-256",
        "sha2-384",
        "sha2-512",
        "sha3-224",
        "sha3-256",
        "sha3-384",
        "sha3-512",
    ];
    private const int MaxRawLength = 4096;

    private readonly SigningKeyType _type;
    private readonly int _hashBits;
    private readonly bool _isPrehashed;
    private readonly string _algorithm;

    /// <param name="hash">the hash in the path, which takes precedence; null if there is none</param>
    /// <exception cref="VaultRefusal">An option is not supported.</exception>
    public SigningScheme(SigningKeyType type, string? hash, JsonObject request)
    {
        _type = type;
        _isPrehashed = request.Flag("prehashed");
        _hashBits = (hash ?? request.Text("hash_algorithm")) switch
        {
            null or "" or "sha2-256" => 256,
            "sha2-384" => 384,
            "sha2-512" => 512,
            var other => throw Parameters.Invalid($"hash_algorithm {other} is not supported here: use sha2-256, sha2-384 or sha2-512"),
        };

        // Vault ignores this older name of the parameter.
        if (request.IsSet("algorithm") && request.Text("algorithm") != $"sha2-{_hashBits}")
        {
            throw Parameters.Invalid("algorithm has no effect: use hash_algorithm");
        }

        _algorithm = type switch
        {
            { IsEd25519: true } when _isPrehashed => throw Parameters.Invalid("only Pure Ed25519 signatures supported, prehashed must be false"),
            { IsEd25519: true } => "ED25519_SHA_512",
            { CurveBits: > 0 } => $"ECDSA_SHA_{KmsDigestBits}",
            _ => $"RSASSA_{PaddingOf(request)}_SHA_{_hashBits}",
        };
        AcceptsAnySalt = _algorithm.StartsWith("RSASSA_PSS_", StringComparison.Ordinal) && SaltOf(request) is "" or "auto" or "0";
    }

    /// <summary>By default, Vault signs with the longest possible salt, and verifies every length.</summary>
    public bool AcceptsAnySalt { get; }

    private int KmsDigestBits => _type.CurveBits > 0 ? Math.Min(_type.CurveBits, 512) : _hashBits;

    /// <summary>Returns the input of Sign or Verify, without key and signature.</summary>
    public JsonObject ToKmsInput(byte[] input) =>
        new()
        {
            ["SigningAlgorithm"] = _algorithm,
            ["MessageType"] = _type.IsEd25519 ? "RAW" : "DIGEST",
            ["Message"] = Convert.ToBase64String(_type.IsEd25519 ? CheckRaw(input) : DigestOf(input)),
        };

    private static string SaltOf(JsonObject request) => $"{request["salt_length"]}".ToLowerInvariant();

    private static byte[] CheckRaw(byte[] input) =>
        input.Length is > 0 and <= MaxRawLength ? input : throw Parameters.Invalid($"input must have 1 to {MaxRawLength} bytes for ed25519 here");

    private byte[] DigestOf(byte[] input)
    {
        if (_isPrehashed && input.Length != _hashBits / 8)
        {
            throw Parameters.Invalid($"prehashed input must have {_hashBits / 8} bytes for hash_algorithm sha2-{_hashBits}");
        }

        var digest = _isPrehashed ? input : CryptographicOperations.HashData(new HashAlgorithmName($"SHA{_hashBits}"), input);

        // The KMS takes one digest length for each curve, so the digest is cut or padded with leading zeros.
        // Neither changes the number that ECDSA reads from it (FIPS 186-5, 6.4.1).
        var length = KmsDigestBits / 8;
        return digest.Length >= length ? digest[..length] : [.. new byte[length - digest.Length], .. digest];
    }

    private string PaddingOf(JsonObject request) =>
        request.Text("signature_algorithm") switch
        {
            "pkcs1v15" => "PKCS1_V1_5",
            null or "" or "pss" => IsSaltSupported(SaltOf(request))
                ? "PSS"
                : throw Parameters.Invalid($"salt_length must be auto, hash or {_hashBits / 8} here"),
            var other => throw Parameters.Invalid($"signature_algorithm {other} is not supported: use pss or pkcs1v15"),
        };

    // Go's clients send 0 for auto, and -1 for hash.
    private bool IsSaltSupported(string salt) => salt is "" or "auto" or "0" or "hash" or "-1" || salt == $"{_hashBits / 8}";
}
