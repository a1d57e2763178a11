namespace Strongroom.Hsm.KmsKeys;

internal sealed partial record KeyAlgorithm
{
    /// <summary>All algorithms. <see cref="KmsKeySpec"/> says which keys can use each.</summary>
    private static readonly KeyAlgorithm[] All =
    [
        MacAlgorithm("HMAC_SHA_224", DigestAlgorithm.Sha224),
        MacAlgorithm("HMAC_SHA_256", DigestAlgorithm.Sha256),
        MacAlgorithm("HMAC_SHA_384", DigestAlgorithm.Sha384),
        MacAlgorithm("HMAC_SHA_512", DigestAlgorithm.Sha512),
        SignatureAlgorithm("RSASSA_PKCS1_V1_5_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Pkcs1(DigestAlgorithm.Sha256)),
        SignatureAlgorithm("RSASSA_PKCS1_V1_5_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Pkcs1(DigestAlgorithm.Sha384)),
        SignatureAlgorithm("RSASSA_PKCS1_V1_5_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Pkcs1(DigestAlgorithm.Sha512)),
        SignatureAlgorithm("RSASSA_PSS_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Pss(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, 32)),
        SignatureAlgorithm("RSASSA_PSS_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Pss(DigestAlgorithm.Sha384, DigestAlgorithm.Sha384, 48)),
        SignatureAlgorithm("RSASSA_PSS_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Pss(DigestAlgorithm.Sha512, DigestAlgorithm.Sha512, 64)),
        PssWithAnySalt("RSASSA_PSS_SHA_256", DigestAlgorithm.Sha256),
        PssWithAnySalt("RSASSA_PSS_SHA_384", DigestAlgorithm.Sha384),
        PssWithAnySalt("RSASSA_PSS_SHA_512", DigestAlgorithm.Sha512),
        SignatureAlgorithm("ECDSA_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Ecdsa),
        SignatureAlgorithm("ECDSA_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Ecdsa),
        SignatureAlgorithm("ECDSA_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Ecdsa),
        new("ED25519_SHA_512", SignOrVerifyEd25519),
        new("ED25519_PH_SHA_512", SignOrVerifyEd25519ph),
        new("ML_DSA_SHAKE_256", SignOrVerifyMlDsa),
        new("RSAES_OAEP_SHA_1", (use, key, _, data, _, output) => RunOaep(DigestAlgorithm.Sha1, use, key, data, output)),
        new("RSAES_OAEP_SHA_256", (use, key, _, data, _, output) => RunOaep(DigestAlgorithm.Sha256, use, key, data, output)),
        new("ECDH", (use, key, _, data, _, output) => DeriveEcdhSecret(use, key, data, output)),
        new("ML_KEM", (use, key, _, data, _, output) => RunMlKem(use, key, data, output)),
    ];

    private static KeyAlgorithm MacAlgorithm(string name, DigestAlgorithm hash) =>
        new(name, (use, key, _, data, mac, output) => ComputeOrVerifyMac(hash, use, key, data, mac, output));

    // For Vault's API. The salt length -2 tells libcrypto to read the real length from the signature.
    private static KeyAlgorithm PssWithAnySalt(string name, DigestAlgorithm hash) =>
        SignatureAlgorithm(name + "_ANY_SALT", hash, SignatureScheme.Pss(hash, hash, -2)) with
        {
            VerifyVariantOf = name,
        };

    private static KeyAlgorithm SignatureAlgorithm(string name, DigestAlgorithm hash, SignatureScheme scheme) =>
        new(name, (use, key, isDigest, data, signature, output) => SignOrVerify(hash, scheme, use, key, isDigest, data, signature, output));
}
