using Strongroom.Crypto;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.KeyTokens;

/// <summary>A type of KMS key, with AWS's name for it.</summary>
/// <param name="Name">For example RSA_2048.</param>
/// <param name="Class">The class of its key material.</param>
/// <param name="Type">The type of its key material.</param>
/// <param name="Fits">Whether imported key material is of this type.</param>
/// <param name="Generate">Generates key material.</param>
/// <param name="Usages">The usages that such keys can have. Each key has one of them.</param>
internal sealed record KeySpec(string Name, ObjectClass Class, KeyType Type, Predicate<KeyMaterial> Fits, Func<KeyMaterial> Generate, string[] Usages)
{
    public const string EncryptDecrypt = "ENCRYPT_DECRYPT",
        SignVerify = "SIGN_VERIFY",
        GenerateVerifyMac = "GENERATE_VERIFY_MAC",
        KeyAgreement = "KEY_AGREEMENT",
        EncapsulateDecapsulate = "ENCAPSULATE_DECAPSULATE";

    private static readonly byte[] F4 = [1, 0, 1];

    /// <summary>All supported types. SM2 is missing, because AWS offers it only in China.</summary>
    private static readonly KeySpec[] All =
    [
        Secret("SYMMETRIC_DEFAULT", KeyType.Aes, 32, EncryptDecrypt),
        Secret("HMAC_224", KeyType.GenericSecret, 28, GenerateVerifyMac),
        Secret("HMAC_256", KeyType.GenericSecret, 32, GenerateVerifyMac),
        Secret("HMAC_384", KeyType.GenericSecret, 48, GenerateVerifyMac),
        Secret("HMAC_512", KeyType.GenericSecret, 64, GenerateVerifyMac),
        Rsa("RSA_2048", 2048),
        Rsa("RSA_3072", 3072),
        Rsa("RSA_4096", 4096),
        Ec("ECC_NIST_P256", EcCurve.P256, SignVerify, KeyAgreement),
        Ec("ECC_NIST_P384", EcCurve.P384, SignVerify, KeyAgreement),
        Ec("ECC_NIST_P521", EcCurve.P521, SignVerify, KeyAgreement),
        Ec("ECC_SECG_P256K1", EcCurve.Secp256k1, SignVerify),
        new(
            "ECC_NIST_EDWARDS25519",
            ObjectClass.PrivateKey,
            KeyType.EcEdwards,
            _ => true,
            () => new RawKey(ObjectClass.PrivateKey, EvpKey.GenerateRaw(RawCurve.Ed25519)),
            [SignVerify]
        ),
        PostQuantum("ML_DSA_44", KeyType.MlDsa, MlDsaParameterSet.MlDsa44, SignVerify),
        PostQuantum("ML_DSA_65", KeyType.MlDsa, MlDsaParameterSet.MlDsa65, SignVerify),
        PostQuantum("ML_DSA_87", KeyType.MlDsa, MlDsaParameterSet.MlDsa87, SignVerify),
        PostQuantum("ML_KEM_512", KeyType.MlKem, MlKemParameterSet.MlKem512, EncapsulateDecapsulate),
        PostQuantum("ML_KEM_768", KeyType.MlKem, MlKemParameterSet.MlKem768, EncapsulateDecapsulate),
        PostQuantum("ML_KEM_1024", KeyType.MlKem, MlKemParameterSet.MlKem1024, EncapsulateDecapsulate),
    ];

    /// <summary>
    /// Whether a cluster in FIPS mode can create such keys. The others are not computed by libcrypto, or use a curve that is not approved.
    /// </summary>
    public bool IsApproved { get; private init; } = true;

    /// <summary>Returns the type with this name, or null.</summary>
    public static KeySpec? Find(string name) => Array.Find(All, spec => spec.Name == name);

    private static KeySpec Secret(string name, KeyType type, int length, string usage) =>
        new(name, ObjectClass.SecretKey, type, key => key.Bits == 8 * length, () => new SecretKey(type, SecretBuffer.Random(length)), [usage]);

    private static KeySpec Rsa(string name, int bits) =>
        new(
            name,
            ObjectClass.PrivateKey,
            KeyType.Rsa,
            key => key.Bits == bits,
            () => new RsaKey(ObjectClass.PrivateKey, EvpKey.GenerateRsa(bits, F4)),
            [EncryptDecrypt, SignVerify]
        );

    private static KeySpec Ec(string name, EcCurve curve, params string[] usages) =>
        new(
            name,
            ObjectClass.PrivateKey,
            KeyType.Ec,
            key => key is EcKey ec && ec.Curve == curve,
            () => new EcKey(ObjectClass.PrivateKey, EvpKey.GenerateEc(curve)),
            usages
        )
        {
            IsApproved = curve.Approved,
        };

    private static KeySpec PostQuantum(string name, KeyType type, PostQuantumParameterSet set, string usage) =>
        new(name, ObjectClass.PrivateKey, type, key => key is PostQuantumKey held && held.Set == set, () => Generated(set), [usage]) { IsApproved = false };

    private static PostQuantumKey Generated(PostQuantumParameterSet set)
    {
        SecretBuffer seed = SecretBuffer.Random(set.SeedSize);
        byte[] publicKey = set.PublicKeyOf(seed.Span)!;
        PairwiseConsistency.Test(set, seed.Span, publicKey);
        return new PostQuantumKey(ObjectClass.PrivateKey, set, publicKey, seed);
    }
}
