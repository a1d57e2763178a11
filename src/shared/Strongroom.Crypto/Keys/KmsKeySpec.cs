namespace Strongroom.Crypto;

/// <summary>
/// A type of KMS key: its material, and its algorithms for each usage, with AWS's names. The KMS and the HSM both check requests against
/// <c>KmsKeySpec.Table.cs</c>. Exactly one of the properties that describe the material is set.
/// </summary>
public sealed partial class KmsKeySpec
{
    /// <summary>The name of the symmetric spec, and of its only algorithm.</summary>
    public const string Symmetric = "SYMMETRIC_DEFAULT";

    /// <summary>The usages. Each key has one of them.</summary>
    public const string EncryptDecrypt = "ENCRYPT_DECRYPT";
    public const string SignVerify = "SIGN_VERIFY";
    public const string GenerateVerifyMac = "GENERATE_VERIFY_MAC";
    public const string KeyAgreement = "KEY_AGREEMENT";
    public const string EncapsulateDecapsulate = "ENCAPSULATE_DECAPSULATE";

    private readonly Dictionary<string, string[]> _algorithms;

    private KmsKeySpec(string name, params (string Usage, string[] Algorithms)[] abilities)
    {
        Name = name;
        _algorithms = abilities.ToDictionary();
    }

    /// <summary>For example RSA_2048.</summary>
    public string Name { get; }

    /// <summary>The usages that keys of this spec can have.</summary>
    public IEnumerable<string> Usages => _algorithms.Keys;

    /// <summary>The length of an AES or HMAC key, in bytes.</summary>
    public int? SecretLength { get; private init; }

    public int? RsaBits { get; private init; }

    public EcCurve? Curve { get; private init; }

    public bool IsEd25519 { get; private init; }

    public PostQuantumParameterSet? ParameterSet { get; private init; }

    /// <summary>Returns the spec with this name, or null.</summary>
    public static KmsKeySpec? Find(string name) => Table.ByName.GetValueOrDefault(name);

    /// <summary>Returns the algorithms for a usage. Empty if keys of this spec can't have the usage.</summary>
    public string[] AlgorithmsFor(string usage) => _algorithms.GetValueOrDefault(usage, []);
}
