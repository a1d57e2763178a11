namespace Strongroom.WebConsole.Keys;

/// <summary>The combinations of key spec and key usage that the KMS accepts.</summary>
internal static class KmsKeyKind
{
    public const string Symmetric = "SYMMETRIC_DEFAULT",
        Encryption = "ENCRYPT_DECRYPT";

    private static readonly string[] Rsa = ["RSA_2048", "RSA_3072", "RSA_4096"],
        Nist = ["ECC_NIST_P256", "ECC_NIST_P384", "ECC_NIST_P521"];

    private static readonly (string Usage, string Purpose, string[] Specs)[] Usages =
    [
        (Encryption, "Encrypt", [Symmetric, .. Rsa]),
        ("SIGN_VERIFY", "Sign", [.. Nist, "ECC_SECG_P256K1", "ECC_NIST_EDWARDS25519", .. Rsa, "ML_DSA_44", "ML_DSA_65", "ML_DSA_87"]),
        ("GENERATE_VERIFY_MAC", "MAC", ["HMAC_224", "HMAC_256", "HMAC_384", "HMAC_512"]),
        ("KEY_AGREEMENT", "Key agreement", Nist),
        ("ENCAPSULATE_DECAPSULATE", "Encapsulate", ["ML_KEM_512", "ML_KEM_768", "ML_KEM_1024"]),
    ];

    /// <summary>Each value is a spec and a usage, separated by a space.</summary>
    public static IEnumerable<(string Value, string Text)> Choices =>
        Usages.SelectMany(one => one.Specs.Select(spec => ($"{spec} {one.Usage}", NameOf(spec, one.Usage))));

    public static string NameOf(string spec, string usage) =>
        $"{Array.Find(Usages, one => one.Usage == usage).Purpose ?? usage} · {(spec == Symmetric ? "symmetric" : spec)}";
}
