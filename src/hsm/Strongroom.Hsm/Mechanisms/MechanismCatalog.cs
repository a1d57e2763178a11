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
/// this list. Mechanisms that differ only in a hash function, a key type or a switch share a class.
/// </summary>
public static class MechanismCatalog
{
    public static IReadOnlyList<Mechanism> All { get; } =
    [
        new RsaPkcsKeyPairGen(Ckm.RsaPkcsKeyPairGen, "CKM_RSA_PKCS_KEY_PAIR_GEN"),
        // PKCS#11 3.2, 6.1.5. This is CloudHSM's name for the generation of FIPS 186 (A.1.6, primes with conditions).
        // libcrypto uses that generation for both mechanisms.
        new RsaPkcsKeyPairGen(Ckm.RsaX9_31KeyPairGen, "CKM_RSA_X9_31_KEY_PAIR_GEN"),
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
        new RsaPssMechanism(Ckm.RsaPkcsPss, "CKM_RSA_PKCS_PSS", dataHash: null),
        new RsaPssMechanism(Ckm.Sha1RsaPkcsPss, "CKM_SHA1_RSA_PKCS_PSS", DigestAlgorithm.Sha1),
        new RsaPssMechanism(Ckm.Sha224RsaPkcsPss, "CKM_SHA224_RSA_PKCS_PSS", DigestAlgorithm.Sha224),
        new RsaPssMechanism(Ckm.Sha256RsaPkcsPss, "CKM_SHA256_RSA_PKCS_PSS", DigestAlgorithm.Sha256),
        new RsaPssMechanism(Ckm.Sha384RsaPkcsPss, "CKM_SHA384_RSA_PKCS_PSS", DigestAlgorithm.Sha384),
        new RsaPssMechanism(Ckm.Sha512RsaPkcsPss, "CKM_SHA512_RSA_PKCS_PSS", DigestAlgorithm.Sha512),
        new RsaPssMechanism(Ckm.Sha3_224RsaPkcsPss, "CKM_SHA3_224_RSA_PKCS_PSS", DigestAlgorithm.Sha3_224),
        new RsaPssMechanism(Ckm.Sha3_256RsaPkcsPss, "CKM_SHA3_256_RSA_PKCS_PSS", DigestAlgorithm.Sha3_256),
        new RsaPssMechanism(Ckm.Sha3_384RsaPkcsPss, "CKM_SHA3_384_RSA_PKCS_PSS", DigestAlgorithm.Sha3_384),
        new RsaPssMechanism(Ckm.Sha3_512RsaPkcsPss, "CKM_SHA3_512_RSA_PKCS_PSS", DigestAlgorithm.Sha3_512),
        new EcKeyPairGen(),
        new EcdsaMechanism(Ckm.Ecdsa, "CKM_ECDSA", dataHash: null),
        new EcdsaMechanism(Ckm.EcdsaSha1, "CKM_ECDSA_SHA1", DigestAlgorithm.Sha1),
        new EcdsaMechanism(Ckm.EcdsaSha224, "CKM_ECDSA_SHA224", DigestAlgorithm.Sha224),
        new EcdsaMechanism(Ckm.EcdsaSha256, "CKM_ECDSA_SHA256", DigestAlgorithm.Sha256),
        new EcdsaMechanism(Ckm.EcdsaSha384, "CKM_ECDSA_SHA384", DigestAlgorithm.Sha384),
        new EcdsaMechanism(Ckm.EcdsaSha512, "CKM_ECDSA_SHA512", DigestAlgorithm.Sha512),
        new EcdsaMechanism(Ckm.EcdsaSha3_224, "CKM_ECDSA_SHA3_224", DigestAlgorithm.Sha3_224),
        new EcdsaMechanism(Ckm.EcdsaSha3_256, "CKM_ECDSA_SHA3_256", DigestAlgorithm.Sha3_256),
        new EcdsaMechanism(Ckm.EcdsaSha3_384, "CKM_ECDSA_SHA3_384", DigestAlgorithm.Sha3_384),
        new EcdsaMechanism(Ckm.EcdsaSha3_512, "CKM_ECDSA_SHA3_512", DigestAlgorithm.Sha3_512),
        new RawKeyPairGeneration(Ckm.EcEdwardsKeyPairGen, "CKM_EC_EDWARDS_KEY_PAIR_GEN", KeyType.EcEdwards),
        new Eddsa(),
        new RawKeyPairGeneration(Ckm.EcMontgomeryKeyPairGen, "CKM_EC_MONTGOMERY_KEY_PAIR_GEN", KeyType.EcMontgomery),
        new Ecdh1Derive(Ckm.Ecdh1Derive, "CKM_ECDH1_DERIVE"),
        // PKCS#11 3.2, 6.3.18. All supported curves have the cofactor 1, so the result is that of CKM_ECDH1_DERIVE.
        new Ecdh1Derive(Ckm.Ecdh1CofactorDerive, "CKM_ECDH1_COFACTOR_DERIVE"),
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
        new PostQuantumKeyPairGeneration(Ckm.MlDsaKeyPairGen, "CKM_ML_DSA_KEY_PAIR_GEN", KeyType.MlDsa),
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
        new PostQuantumKeyPairGeneration(Ckm.MlKemKeyPairGen, "CKM_ML_KEM_KEY_PAIR_GEN", KeyType.MlKem),
        new MlKemMechanism(),
        new SecretKeyGeneration(Ckm.GenericSecretKeyGen, "CKM_GENERIC_SECRET_KEY_GEN", KeyType.GenericSecret),
        new SecretKeyGeneration(Ckm.HkdfKeyGen, "CKM_HKDF_KEY_GEN", KeyType.Hkdf),
        new HkdfDerive(Ckm.HkdfDerive, "CKM_HKDF_DERIVE"),
        new HkdfDerive(Ckm.HkdfData, "CKM_HKDF_DATA", derivesData: true),
        new Sp800108CounterKdf(),
        new Sp800108FeedbackKdf(),
        new Pbkdf2KeyGen(),
        new SecretKeyGeneration(Ckm.AesKeyGen, "CKM_AES_KEY_GEN", KeyType.Aes),
        new AesEcb(),
        new AesCbc(),
        new AesCbcPad(),
        new AesEncryptDataMechanism(Ckm.AesEcbEncryptData, "CKM_AES_ECB_ENCRYPT_DATA", CipherAlgorithm.AesEcb),
        new AesEncryptDataMechanism(Ckm.AesCbcEncryptData, "CKM_AES_CBC_ENCRYPT_DATA", CipherAlgorithm.AesCbc),
        new AesCtr(),
        new AesGcm(),
        new AesCcm(),
        new AesCmac(Ckm.AesCmac, "CKM_AES_CMAC"),
        new AesCmac(Ckm.AesCmacGeneral, "CKM_AES_CMAC_GENERAL", isGeneral: true),
        new AesKeyWrap(Ckm.AesKeyWrap, "CKM_AES_KEY_WRAP"),
        new AesKeyWrapPad(Ckm.AesKeyWrapPad, "CKM_AES_KEY_WRAP_PAD"),
        new AesKeyWrapKwp(Ckm.AesKeyWrapKwp, "CKM_AES_KEY_WRAP_KWP"),
        new Des3KeyGen(),
        new Des3Cipher(Ckm.Des3Ecb, "CKM_DES3_ECB", isCbc: false, pads: false),
        new Des3Cipher(Ckm.Des3Cbc, "CKM_DES3_CBC", isCbc: true, pads: false),
        new Des3Cipher(Ckm.Des3CbcPad, "CKM_DES3_CBC_PAD", isCbc: true, pads: true),
        new CloudHsmSp800108CounterKdf(),
        // The parameter set is in CKA_PARAMETER_SET, as in the standard.
        new PostQuantumKeyPairGeneration(Ckm.CloudhsmMlDsaKeyPairGen, "CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN", KeyType.MlDsa),
        new CloudHsmAesGcm(),
        new AesKeyWrap(Ckm.CloudhsmAesKeyWrapNoPad, "CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD"),
        // CloudHSM does not document the padding. We use that of PKCS#5, 1 to 8 bytes.
        new AesKeyWrapPad(Ckm.CloudhsmAesKeyWrapPkcs5Pad, "CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD"),
        new AesKeyWrapKwp(Ckm.CloudhsmAesKeyWrapZeroPad, "CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD"),
        new MlDsaExternalMu(),
    ];

    private static readonly FrozenDictionary<ulong, Mechanism> ByNumber = All.ToFrozenDictionary(mechanism => mechanism.Number);

    public static Mechanism? Find(ulong number) => ByNumber.GetValueOrDefault(number);

    /// <summary>Returns the mechanism with this number, or null if it does not support this use.</summary>
    public static Mechanism? Find(ulong number, Use use) => Find(number) is { } found && found.Supports(Mechanism.FlagOf(use)) ? found : null;
}
