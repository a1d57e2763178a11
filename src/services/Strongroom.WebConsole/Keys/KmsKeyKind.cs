using Strongroom.Crypto;

namespace Strongroom.WebConsole.Keys;

/// <summary>The combinations of key spec and key usage that the KMS accepts.</summary>
internal static class KmsKeyKind
{
    public const string Symmetric = KmsKeySpec.Symmetric;
    public const string Encryption = KmsKeySpec.EncryptDecrypt;

    private static readonly (string Usage, string Purpose)[] Usages =
    [
        (Encryption, "Encrypt"),
        (KmsKeySpec.SignVerify, "Sign"),
        (KmsKeySpec.GenerateVerifyMac, "MAC"),
        (KmsKeySpec.KeyAgreement, "Key agreement"),
        (KmsKeySpec.EncapsulateDecapsulate, "Encapsulate"),
    ];

    /// <summary>Each value is a spec and a usage, separated by a space.</summary>
    public static IEnumerable<(string Value, string Text)> Choices =>
        from row in Usages
        from spec in KmsKeySpec.All
        where spec.Usages.Contains(row.Usage)
        select ($"{spec.Name} {row.Usage}", NameOf(spec.Name, row.Usage));

    public static string NameOf(string spec, string usage)
    {
        var purpose = Array.Find(Usages, row => row.Usage == usage).Purpose ?? usage;
        return $"{purpose} · {(spec == Symmetric ? "symmetric" : spec)}";
    }

    public static bool HasPublicKey(string spec) => KmsKeySpec.Find(spec) is { SecretLength: null };
}
