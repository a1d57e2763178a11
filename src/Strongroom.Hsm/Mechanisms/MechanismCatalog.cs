using System.Collections.Frozen;
using Strongroom.Crypto;
using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Hsm.Mechanisms.CloudHsm;
using Strongroom.Hsm.Mechanisms.Des3;
using Strongroom.Hsm.Mechanisms.Ec;
using Strongroom.Hsm.Mechanisms.PostQuantum;
using Strongroom.Hsm.Mechanisms.Rsa;
using Strongroom.Hsm.Mechanisms.Secret;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// All mechanisms of the HSM, one in each line. C_GetMechanismList, C_GetMechanismInfo, the table in the documentation and the tests use
/// this list. Mechanisms that differ only in number, name and hash function share a class.
/// </summary>
public static class MechanismCatalog
{
    /// <summary>All mechanisms.</summary>
    public static IReadOnlyList<Mechanism> All { get; } =
    [
        new RsaPkcsKeyPairGen(),
        new RsaX931KeyPairGen(),
        new RsaX509(),
        new RsaPkcs(),
        new RsaPkcsOaep(),
        new RsaAesKeyWrap(),
        new RsaPkcsWithHash(0x6, "CKM_SHA1_RSA_PKCS", DigestAlgorithm.Sha1),
        new RsaPkcsWithHash(0x46, "CKM_SHA224_RSA_PKCS", DigestAlgorithm.Sha224),
        new RsaPkcsWithHash(0x40, "CKM_SHA256_RSA_PKCS", DigestAlgorithm.Sha256),
        new RsaPkcsWithHash(0x41, "CKM_SHA384_RSA_PKCS", DigestAlgorithm.Sha384),
        new RsaPkcsWithHash(0x42, "CKM_SHA512_RSA_PKCS", DigestAlgorithm.Sha512),
        new RsaPkcsWithHash(0x66, "CKM_SHA3_224_RSA_PKCS", DigestAlgorithm.Sha3_224),
        new RsaPkcsWithHash(0x60, "CKM_SHA3_256_RSA_PKCS", DigestAlgorithm.Sha3_256),
        new RsaPkcsWithHash(0x61, "CKM_SHA3_384_RSA_PKCS", DigestAlgorithm.Sha3_384),
        new RsaPkcsWithHash(0x62, "CKM_SHA3_512_RSA_PKCS", DigestAlgorithm.Sha3_512),
        new RsaPkcsPss(),
        new RsaPssWithHash(0xE, "CKM_SHA1_RSA_PKCS_PSS", DigestAlgorithm.Sha1),
        new RsaPssWithHash(0x47, "CKM_SHA224_RSA_PKCS_PSS", DigestAlgorithm.Sha224),
        new RsaPssWithHash(0x43, "CKM_SHA256_RSA_PKCS_PSS", DigestAlgorithm.Sha256),
        new RsaPssWithHash(0x44, "CKM_SHA384_RSA_PKCS_PSS", DigestAlgorithm.Sha384),
        new RsaPssWithHash(0x45, "CKM_SHA512_RSA_PKCS_PSS", DigestAlgorithm.Sha512),
        new RsaPssWithHash(0x67, "CKM_SHA3_224_RSA_PKCS_PSS", DigestAlgorithm.Sha3_224),
        new RsaPssWithHash(0x63, "CKM_SHA3_256_RSA_PKCS_PSS", DigestAlgorithm.Sha3_256),
        new RsaPssWithHash(0x64, "CKM_SHA3_384_RSA_PKCS_PSS", DigestAlgorithm.Sha3_384),
        new RsaPssWithHash(0x65, "CKM_SHA3_512_RSA_PKCS_PSS", DigestAlgorithm.Sha3_512),
        new EcKeyPairGen(),
        new Ecdsa(),
        new EcdsaWithHash(0x1042, "CKM_ECDSA_SHA1", DigestAlgorithm.Sha1),
        new EcdsaWithHash(0x1043, "CKM_ECDSA_SHA224", DigestAlgorithm.Sha224),
        new EcdsaWithHash(0x1044, "CKM_ECDSA_SHA256", DigestAlgorithm.Sha256),
        new EcdsaWithHash(0x1045, "CKM_ECDSA_SHA384", DigestAlgorithm.Sha384),
        new EcdsaWithHash(0x1046, "CKM_ECDSA_SHA512", DigestAlgorithm.Sha512),
        new EcdsaWithHash(0x1047, "CKM_ECDSA_SHA3_224", DigestAlgorithm.Sha3_224),
        new EcdsaWithHash(0x1048, "CKM_ECDSA_SHA3_256", DigestAlgorithm.Sha3_256),
        new EcdsaWithHash(0x1049, "CKM_ECDSA_SHA3_384", DigestAlgorithm.Sha3_384),
        new EcdsaWithHash(0x104A, "CKM_ECDSA_SHA3_512", DigestAlgorithm.Sha3_512),
        new EcEdwardsKeyPairGen(),
        new Eddsa(),
        new EcMontgomeryKeyPairGen(),
        new Ecdh1Derive(),
        new Ecdh1CofactorDerive(),
        new DigestMechanism(0x220, "CKM_SHA_1", DigestAlgorithm.Sha1),
        new DigestMechanism(0x255, "CKM_SHA224", DigestAlgorithm.Sha224),
        new DigestMechanism(0x250, "CKM_SHA256", DigestAlgorithm.Sha256),
        new DigestMechanism(0x260, "CKM_SHA384", DigestAlgorithm.Sha384),
        new DigestMechanism(0x270, "CKM_SHA512", DigestAlgorithm.Sha512),
        new DigestMechanism(0x48, "CKM_SHA512_224", DigestAlgorithm.Sha512_224),
        new DigestMechanism(0x4C, "CKM_SHA512_256", DigestAlgorithm.Sha512_256),
        new DigestMechanism(0x2B5, "CKM_SHA3_224", DigestAlgorithm.Sha3_224),
        new DigestMechanism(0x2B0, "CKM_SHA3_256", DigestAlgorithm.Sha3_256),
        new DigestMechanism(0x2C0, "CKM_SHA3_384", DigestAlgorithm.Sha3_384),
        new DigestMechanism(0x2D0, "CKM_SHA3_512", DigestAlgorithm.Sha3_512),
        new HmacMechanism(0x221, "CKM_SHA_1_HMAC", DigestAlgorithm.Sha1, KeyType.Sha1Hmac),
        new HmacMechanism(0x256, "CKM_SHA224_HMAC", DigestAlgorithm.Sha224, KeyType.Sha224Hmac),
        new HmacMechanism(0x251, "CKM_SHA256_HMAC", DigestAlgorithm.Sha256, KeyType.Sha256Hmac),
        new HmacMechanism(0x261, "CKM_SHA384_HMAC", DigestAlgorithm.Sha384, KeyType.Sha384Hmac),
        new HmacMechanism(0x271, "CKM_SHA512_HMAC", DigestAlgorithm.Sha512, KeyType.Sha512Hmac),
        new HmacMechanism(0x49, "CKM_SHA512_224_HMAC", DigestAlgorithm.Sha512_224, KeyType.Sha512_224Hmac),
        new HmacMechanism(0x4D, "CKM_SHA512_256_HMAC", DigestAlgorithm.Sha512_256, KeyType.Sha512_256Hmac),
        new HmacMechanism(0x2B6, "CKM_SHA3_224_HMAC", DigestAlgorithm.Sha3_224, KeyType.Sha3_224Hmac),
        new HmacMechanism(0x2B1, "CKM_SHA3_256_HMAC", DigestAlgorithm.Sha3_256, KeyType.Sha3_256Hmac),
        new HmacMechanism(0x2C1, "CKM_SHA3_384_HMAC", DigestAlgorithm.Sha3_384, KeyType.Sha3_384Hmac),
        new HmacMechanism(0x2D1, "CKM_SHA3_512_HMAC", DigestAlgorithm.Sha3_512, KeyType.Sha3_512Hmac),
        new HmacMechanism(0x222, "CKM_SHA_1_HMAC_GENERAL", DigestAlgorithm.Sha1, KeyType.Sha1Hmac, isGeneral: true),
        new HmacMechanism(0x257, "CKM_SHA224_HMAC_GENERAL", DigestAlgorithm.Sha224, KeyType.Sha224Hmac, isGeneral: true),
        new HmacMechanism(0x252, "CKM_SHA256_HMAC_GENERAL", DigestAlgorithm.Sha256, KeyType.Sha256Hmac, isGeneral: true),
        new HmacMechanism(0x262, "CKM_SHA384_HMAC_GENERAL", DigestAlgorithm.Sha384, KeyType.Sha384Hmac, isGeneral: true),
        new HmacMechanism(0x272, "CKM_SHA512_HMAC_GENERAL", DigestAlgorithm.Sha512, KeyType.Sha512Hmac, isGeneral: true),
        new HmacMechanism(0x4A, "CKM_SHA512_224_HMAC_GENERAL", DigestAlgorithm.Sha512_224, KeyType.Sha512_224Hmac, isGeneral: true),
        new HmacMechanism(0x4E, "CKM_SHA512_256_HMAC_GENERAL", DigestAlgorithm.Sha512_256, KeyType.Sha512_256Hmac, isGeneral: true),
        new HmacMechanism(0x2B7, "CKM_SHA3_224_HMAC_GENERAL", DigestAlgorithm.Sha3_224, KeyType.Sha3_224Hmac, isGeneral: true),
        new HmacMechanism(0x2B2, "CKM_SHA3_256_HMAC_GENERAL", DigestAlgorithm.Sha3_256, KeyType.Sha3_256Hmac, isGeneral: true),
        new HmacMechanism(0x2C2, "CKM_SHA3_384_HMAC_GENERAL", DigestAlgorithm.Sha3_384, KeyType.Sha3_384Hmac, isGeneral: true),
        new HmacMechanism(0x2D2, "CKM_SHA3_512_HMAC_GENERAL", DigestAlgorithm.Sha3_512, KeyType.Sha3_512Hmac, isGeneral: true),
        new MlDsaKeyPairGen(),
        new MlDsaPure(),
        new HashMlDsa(),
        new HashMlDsaMechanism(0x23, "CKM_HASH_ML_DSA_SHA224", DigestAlgorithm.Sha224),
        new HashMlDsaMechanism(0x24, "CKM_HASH_ML_DSA_SHA256", DigestAlgorithm.Sha256),
        new HashMlDsaMechanism(0x25, "CKM_HASH_ML_DSA_SHA384", DigestAlgorithm.Sha384),
        new HashMlDsaMechanism(0x26, "CKM_HASH_ML_DSA_SHA512", DigestAlgorithm.Sha512),
        new HashMlDsaMechanism(0x27, "CKM_HASH_ML_DSA_SHA3_224", DigestAlgorithm.Sha3_224),
        new HashMlDsaMechanism(0x28, "CKM_HASH_ML_DSA_SHA3_256", DigestAlgorithm.Sha3_256),
        new HashMlDsaMechanism(0x29, "CKM_HASH_ML_DSA_SHA3_384", DigestAlgorithm.Sha3_384),
        new HashMlDsaMechanism(0x2A, "CKM_HASH_ML_DSA_SHA3_512", DigestAlgorithm.Sha3_512),
        new HashMlDsaMechanism(0x2B, "CKM_HASH_ML_DSA_SHAKE128", DigestAlgorithm.Shake128),
        new HashMlDsaMechanism(0x2C, "CKM_HASH_ML_DSA_SHAKE256", DigestAlgorithm.Shake256),
        new MlKemKeyPairGen(),
        new MlKemMechanism(),
        new GenericSecretKeyGen(),
        new HkdfKeyGen(),
        new HkdfDerive(),
        new HkdfData(),
        new Sp800108CounterKdf(),
        new Sp800108FeedbackKdf(),
        new Pbkdf2KeyGen(),
        new AesKeyGen(),
        new AesEcb(),
        new AesCbc(),
        new AesCbcPad(),
        new AesEcbEncryptData(),
        new AesCbcEncryptData(),
        new AesCtr(),
        new AesGcm(),
        new AesCcm(),
        new AesCmac(),
        new AesCmacGeneral(),
        new AesKeyWrap(),
        new AesKeyWrapPad(),
        new AesKeyWrapKwp(),
        new Des3KeyGen(),
        new Des3Ecb(),
        new Des3Cbc(),
        new Des3CbcPad(),
        new CloudHsmSp800108CounterKdf(),
        new CloudHsmMlDsaKeyPairGen(),
        new CloudHsmAesGcm(),
        new CloudHsmAesKeyWrapNoPad(),
        new CloudHsmAesKeyWrapPkcs5Pad(),
        new CloudHsmAesKeyWrapZeroPad(),
        new MlDsaExternalMu(),
    ];

    private static readonly FrozenDictionary<ulong, Mechanism> ByNumber = All.ToFrozenDictionary(mechanism => mechanism.Number);

    /// <summary>Returns the mechanism with this number, or null.</summary>
    public static Mechanism? Find(ulong number) => ByNumber.GetValueOrDefault(number);

    /// <summary>Returns the mechanism with this number, or null if it does not support this use.</summary>
    public static Mechanism? Find(ulong number, Use use) => Find(number) is { } found && found.Supports(Mechanism.FlagOf(use)) ? found : null;
}
