using Strongroom.Crypto;

namespace Strongroom.Kms.Keys;

/// <summary>The kinds of keys and what each can do, with AWS's names. The facts come from <see cref="KmsKeySpec"/>.</summary>
internal static class KeyKinds
{
    public const string Symmetric = KmsKeySpec.Symmetric;
    public const string EncryptDecrypt = KmsKeySpec.EncryptDecrypt;
    public const string SignVerify = KmsKeySpec.SignVerify;
    public const string GenerateVerifyMac = KmsKeySpec.GenerateVerifyMac;
    public const string KeyAgreement = KmsKeySpec.KeyAgreement;
    public const string EncapsulateDecapsulate = KmsKeySpec.EncapsulateDecapsulate;

    /// <summary>Returns the algorithms of a key. Empty if there is no such kind of key.</summary>
    public static string[] AlgorithmsOf(string spec, string usage) => KmsKeySpec.Find(spec)?.AlgorithmsFor(usage) ?? [];

    /// <summary>Returns the name of the member in a key's metadata that lists the algorithms of a usage.</summary>
    public static string AlgorithmListName(string usage) =>
        usage switch
        {
            SignVerify => "SigningAlgorithms",
            GenerateVerifyMac => "MacAlgorithms",
            KeyAgreement => "KeyAgreementAlgorithms",
            EncapsulateDecapsulate => "EncapsulationAlgorithms",
            _ => "EncryptionAlgorithms",
        };

    /// <summary>Only the specs of symmetric and HMAC keys have a secret length.</summary>
    public static bool IsAsymmetric(string spec) => KmsKeySpec.Find(spec)?.SecretLength is null;
}
