namespace Strongroom.Hsm.KmsKeys;

internal sealed partial record KeyAlgorithm
{
    /// <summary>All algorithms. <see cref="KmsKeySpec"/> says which keys can use each.</summary>
    private static readonly KeyAlgorithm[] All =
    [
        MacBy("HMAC_SHA_224", DigestAlgorithm.Sha224),
        MacBy("HMAC_SHA_256", DigestAlgorithm.Sha256),
        MacBy("HMAC_SHA_384", DigestAlgorithm.Sha384),
        MacBy("HMAC_SHA_512", DigestAlgorithm.Sha512),
        SignBy("RSASSA_PKCS1_V1_5_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Pkcs1(DigestAlgorithm.Sha256)),
        SignBy("RSASSA_PKCS1_V1_5_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Pkcs1(DigestAlgorithm.Sha384)),
        SignBy("RSASSA_PKCS1_V1_5_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Pkcs1(DigestAlgorithm.Sha512)),
        SignBy("RSASSA_PSS_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Pss(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, 32)),
        SignBy("RSASSA_PSS_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Pss(DigestAlgorithm.Sha384, DigestAlgorithm.Sha384, 48)),
        SignBy("RSASSA_PSS_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Pss(DigestAlgorithm.Sha512, DigestAlgorithm.Sha512, 64)),
        VerifyPssBy("RSASSA_PSS_SHA_256", DigestAlgorithm.Sha256),
        VerifyPssBy("RSASSA_PSS_SHA_384", DigestAlgorithm.Sha384),
        VerifyPssBy("RSASSA_PSS_SHA_512", DigestAlgorithm.Sha512),
        SignBy("ECDSA_SHA_256", DigestAlgorithm.Sha256, SignatureScheme.Ecdsa),
        SignBy("ECDSA_SHA_384", DigestAlgorithm.Sha384, SignatureScheme.Ecdsa),
        SignBy("ECDSA_SHA_512", DigestAlgorithm.Sha512, SignatureScheme.Ecdsa),
        new("ED25519_SHA_512", SignWhole),
        new("ED25519_PH_SHA_512", SignPrehash),
        new("ML_DSA_SHAKE_256", SignMlDsa),
        new("RSAES_OAEP_SHA_1", (use, key, _, data, _, output) => Oaep(DigestAlgorithm.Sha1, use, key, data, output)),
        new("RSAES_OAEP_SHA_256", (use, key, _, data, _, output) => Oaep(DigestAlgorithm.Sha256, use, key, data, output)),
        new("ECDH", (use, key, _, data, _, output) => Agree(use, key, data, output)),
        new("ML_KEM", (use, key, _, data, _, output) => Encapsulate(use, key, data, output)),
    ];

    private static KeyAlgorithm MacBy(string name, DigestAlgorithm hash) =>
        new(name, (use, key, _, data, mac, output) => Mac(hash, use, key, data, mac, output));

    // For Vault's API. With the length -2, libcrypto reads the length of the salt from the signature.
    private static KeyAlgorithm VerifyPssBy(string name, DigestAlgorithm hash) =>
        SignBy(name + "_ANY_SALT", hash, SignatureScheme.Pss(hash, hash, -2)) with
        {
            VerifiesFor = name,
        };

    private static KeyAlgorithm SignBy(string name, DigestAlgorithm hash, SignatureScheme scheme) =>
        new(name, (use, key, isDigest, data, signature, output) => Sign(hash, scheme, use, key, isDigest, data, signature, output));
}
