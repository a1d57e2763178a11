using System.Collections.Frozen;
using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Hsm.Mechanisms.CloudHsm;
using Strongroom.Hsm.Mechanisms.Des3;
using Strongroom.Hsm.Mechanisms.Ec;
using Strongroom.Hsm.Mechanisms.HashAndHmac;
using Strongroom.Hsm.Mechanisms.PostQuantum;
using Strongroom.Hsm.Mechanisms.Rsa;
using Strongroom.Hsm.Mechanisms.Secret;
using Strongroom.Pkcs11;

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
        new RsaPkcsImplicitRejection(),
        new RsaPkcsOaep(),
        new RsaAesKeyWrap(),
        new RsaPkcsWithHash(Ckm.Sha1RsaPkcs, "CKM_SHA1_RSA_PKCS", DigestAlgorithm.Sha1),
        new RsaPkcsWithHash(Ckm.Sha224RsaPkcs, "CKM_SHA224_RSA_PKCS", DigestAlgorithm.Sha224),
        new RsaPkcsWithHash(Ckm.Sha256RsaPkcs, "CKM_SHA256_RSA_PKCS", DigestAlgorithm.Sha256),
        new RsaPkcsWithHash(Ckm.Sha384RsaPkcs, "CKM_SHA384_RSA_PKCS", DigestAlgorithm.Sha384),
        new RsaPkcsWithHash(Ckm.Sha512RsaPkcs, "CKM_SHA512_RSA_PKCS", DigestAlgorithm.Sha512),
        new RsaPkcsWithHash(Ckm.Sha3_224RsaPkcs, "CKM_SHA3_224_RSA_PKCS", DigestAlgorithm.Sha3_224),
        new RsaPkcsWithHash(Ckm.Sha3_256RsaPkcs, "CKM_SHA3_256_RSA_PKCS", DigestAlgorithm.Sha3_256),
        new RsaPkcsWithHash(Ckm.Sha3_384RsaPkcs, "CKM_SHA3_384_RSA_PKCS", DigestAlgorithm.Sha3_384),
        new RsaPkcsWithHash(Ckm.Sha3_512RsaPkcs, "CKM_SHA3_512_RSA_PKCS", DigestAlgorithm.Sha3_512),
        new RsaPkcsPss(),
        new RsaPssWithHash(Ckm.Sha1RsaPkcsPss, "CKM_SHA1_RSA_PKCS_PSS", DigestAlgorithm.Sha1),
        new RsaPssWithHash(Ckm.Sha224RsaPkcsPss, "CKM_SHA224_RSA_PKCS_PSS", DigestAlgorithm.Sha224),
        new RsaPssWithHash(Ckm.Sha256RsaPkcsPss, "CKM_SHA256_RSA_PKCS_PSS", DigestAlgorithm.Sha256),
        new RsaPssWithHash(Ckm.Sha384RsaPkcsPss, "CKM_SHA384_RSA_PKCS_PSS", DigestAlgorithm.Sha384),
        new RsaPssWithHash(Ckm.Sha512RsaPkcsPss, "CKM_SHA512_RSA_PKCS_PSS", DigestAlgorithm.Sha512),
        new RsaPssWithHash(Ckm.Sha3_224RsaPkcsPss, "CKM_SHA3_224_RSA_PKCS_PSS", DigestAlgorithm.Sha3_224),
        new RsaPssWithHash(Ckm.Sha3_256RsaPkcsPss, "CKM_SHA3_256_RSA_PKCS_PSS", DigestAlgorithm.Sha3_256),
        new RsaPssWithHash(Ckm.Sha3_384RsaPkcsPss, "CKM_SHA3_384_RSA_PKCS_PSS", DigestAlgorithm.Sha3_384),
        new RsaPssWithHash(Ckm.Sha3_512RsaPkcsPss, "CKM_SHA3_512_RSA_PKCS_PSS", DigestAlgorithm.Sha3_512),
        new EcKeyPairGen(),
        new Ecdsa(),
        new EcdsaWithHash(Ckm.EcdsaSha1, "CKM_ECDSA_SHA1", DigestAlgorithm.Sha1),
        new EcdsaWithHash(Ckm.EcdsaSha224, "CKM_ECDSA_SHA224", DigestAlgorithm.Sha224),
        new EcdsaWithHash(Ckm.EcdsaSha256, "CKM_ECDSA_SHA256", DigestAlgorithm.Sha256),
        new EcdsaWithHash(Ckm.EcdsaSha384, "CKM_ECDSA_SHA384", DigestAlgorithm.Sha384),
        new EcdsaWithHash(Ckm.EcdsaSha512, "CKM_ECDSA_SHA512", DigestAlgorithm.Sha512),
        new EcdsaWithHash(Ckm.EcdsaSha3_224, "CKM_ECDSA_SHA3_224", DigestAlgorithm.Sha3_224),
        new EcdsaWithHash(Ckm.EcdsaSha3_256, "CKM_ECDSA_SHA3_256", DigestAlgorithm.Sha3_256),
        new EcdsaWithHash(Ckm.EcdsaSha3_384, "CKM_ECDSA_SHA3_384", DigestAlgorithm.Sha3_384),
        new EcdsaWithHash(Ckm.EcdsaSha3_512, "CKM_ECDSA_SHA3_512", DigestAlgorithm.Sha3_512),
        new EcEdwardsKeyPairGen(),
        new Eddsa(),
        new EcMontgomeryKeyPairGen(),
        new Ecdh1Derive(),
        new Ecdh1CofactorDerive(),
        new DigestMechanism(Ckm.Sha1, "CKM_SHA_1", DigestAlgorithm.Sha1),
        new DigestMechanism(Ckm.Sha224, "CKM_SHA224", DigestAlgorithm.Sha224),
        new DigestMechanism(Ckm.Sha256, "CKM_SHA256", DigestAlgorithm.Sha256),
        new DigestMechanism(Ckm.Sha384, "CKM_SHA384", DigestAlgorithm.Sha384),
        new DigestMechanism(Ckm.Sha512, "CKM_SHA512", DigestAlgorithm.Sha512),
        new DigestMechanism(Ckm.Sha512_224, "CKM_SHA512_224", DigestAlgorithm.Sha512_224),
        new DigestMechanism(Ckm.Sha512_256, "CKM_SHA512_256", DigestAlgorithm.Sha512_256),
        new DigestMechanism(Ckm.Sha3_224, "CKM_SHA3_224", DigestAlgorithm.Sha3_224),
        new DigestMechanism(Ckm.Sha3_256, "CKM_SHA3_256", DigestAlgorithm.Sha3_256),
        new DigestMechanism(Ckm.Sha3_384, "CKM_SHA3_384", DigestAlgorithm.Sha3_384),
        new DigestMechanism(Ckm.Sha3_512, "CKM_SHA3_512", DigestAlgorithm.Sha3_512),
        new HmacMechanism(Ckm.Sha1Hmac, "CKM_SHA_1_HMAC", DigestAlgorithm.Sha1, KeyType.Sha1Hmac),
        new HmacMechanism(Ckm.Sha224Hmac, "CKM_SHA224_HMAC", DigestAlgorithm.Sha224, KeyType.Sha224Hmac),
        new HmacMechanism(Ckm.Sha256Hmac, "CKM_SHA256_HMAC", DigestAlgorithm.Sha256, KeyType.Sha256Hmac),
        new HmacMechanism(Ckm.Sha384Hmac, "CKM_SHA384_HMAC", DigestAlgorithm.Sha384, KeyType.Sha384Hmac),
        new HmacMechanism(Ckm.Sha512Hmac, "CKM_SHA512_HMAC", DigestAlgorithm.Sha512, KeyType.Sha512Hmac),
        new HmacMechanism(Ckm.Sha512_224Hmac, "CKM_SHA512_224_HMAC", DigestAlgorithm.Sha512_224, KeyType.Sha512_224Hmac),
        new HmacMechanism(Ckm.Sha512_256Hmac, "CKM_SHA512_256_HMAC", DigestAlgorithm.Sha512_256, KeyType.Sha512_256Hmac),
        new HmacMechanism(Ckm.Sha3_224Hmac, "CKM_SHA3_224_HMAC", DigestAlgorithm.Sha3_224, KeyType.Sha3_224Hmac),
        new HmacMechanism(Ckm.Sha3_256Hmac, "CKM_SHA3_256_HMAC", DigestAlgorithm.Sha3_256, KeyType.Sha3_256Hmac),
        new HmacMechanism(Ckm.Sha3_384Hmac, "CKM_SHA3_384_HMAC", DigestAlgorithm.Sha3_384, KeyType.Sha3_384Hmac),
        new HmacMechanism(Ckm.Sha3_512Hmac, "CKM_SHA3_512_HMAC", DigestAlgorithm.Sha3_512, KeyType.Sha3_512Hmac),
        new HmacMechanism(Ckm.Sha1HmacGeneral, "CKM_SHA_1_HMAC_GENERAL", DigestAlgorithm.Sha1, KeyType.Sha1Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha224HmacGeneral, "CKM_SHA224_HMAC_GENERAL", DigestAlgorithm.Sha224, KeyType.Sha224Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha256HmacGeneral, "CKM_SHA256_HMAC_GENERAL", DigestAlgorithm.Sha256, KeyType.Sha256Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha384HmacGeneral, "CKM_SHA384_HMAC_GENERAL", DigestAlgorithm.Sha384, KeyType.Sha384Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha512HmacGeneral, "CKM_SHA512_HMAC_GENERAL", DigestAlgorithm.Sha512, KeyType.Sha512Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha512_224HmacGeneral, "CKM_SHA512_224_HMAC_GENERAL", DigestAlgorithm.Sha512_224, KeyType.Sha512_224Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha512_256HmacGeneral, "CKM_SHA512_256_HMAC_GENERAL", DigestAlgorithm.Sha512_256, KeyType.Sha512_256Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha3_224HmacGeneral, "CKM_SHA3_224_HMAC_GENERAL", DigestAlgorithm.Sha3_224, KeyType.Sha3_224Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha3_256HmacGeneral, "CKM_SHA3_256_HMAC_GENERAL", DigestAlgorithm.Sha3_256, KeyType.Sha3_256Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha3_384HmacGeneral, "CKM_SHA3_384_HMAC_GENERAL", DigestAlgorithm.Sha3_384, KeyType.Sha3_384Hmac, isGeneral: true),
        new HmacMechanism(Ckm.Sha3_512HmacGeneral, "CKM_SHA3_512_HMAC_GENERAL", DigestAlgorithm.Sha3_512, KeyType.Sha3_512Hmac, isGeneral: true),
        new MlDsaKeyPairGen(),
        new MlDsaPure(),
        new HashMlDsa(),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha224, "CKM_HASH_ML_DSA_SHA224", DigestAlgorithm.Sha224),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha256, "CKM_HASH_ML_DSA_SHA256", DigestAlgorithm.Sha256),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha384, "CKM_HASH_ML_DSA_SHA384", DigestAlgorithm.Sha384),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha512, "CKM_HASH_ML_DSA_SHA512", DigestAlgorithm.Sha512),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha3_224, "CKM_HASH_ML_DSA_SHA3_224", DigestAlgorithm.Sha3_224),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha3_256, "CKM_HASH_ML_DSA_SHA3_256", DigestAlgorithm.Sha3_256),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha3_384, "CKM_HASH_ML_DSA_SHA3_384", DigestAlgorithm.Sha3_384),
        new HashMlDsaMechanism(Ckm.HashMlDsaSha3_512, "CKM_HASH_ML_DSA_SHA3_512", DigestAlgorithm.Sha3_512),
        new HashMlDsaMechanism(Ckm.HashMlDsaShake128, "CKM_HASH_ML_DSA_SHAKE128", DigestAlgorithm.Shake128),
        new HashMlDsaMechanism(Ckm.HashMlDsaShake256, "CKM_HASH_ML_DSA_SHAKE256", DigestAlgorithm.Shake256),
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
