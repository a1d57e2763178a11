using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>The mechanism numbers (CKM_) of PKCS#11 3.2 and CloudHSM that the commands use, and their parameters in the protocol.</summary>
internal static class Mechanisms
{
    public const ulong RsaKeyPairGen = Ckm.RsaPkcsKeyPairGen;
    public const ulong RsaPkcs = Ckm.RsaPkcs;
    public const ulong RsaPkcsPss = Ckm.RsaPkcsPss;
    public const ulong EcKeyPairGen = Ckm.EcKeyPairGen;
    public const ulong Ecdsa = Ckm.Ecdsa;
    public const ulong EcEdwardsKeyPairGen = Ckm.EcEdwardsKeyPairGen;
    public const ulong Eddsa = Ckm.Eddsa;
    public const ulong GenericSecretKeyGen = Ckm.GenericSecretKeyGen;
    public const ulong AesKeyGen = Ckm.AesKeyGen;
    public const ulong RsaPkcsOaep = Ckm.RsaPkcsOaep;
    public const ulong RsaAesKeyWrap = Ckm.RsaAesKeyWrap;
    public const ulong AesKeyWrap = Ckm.AesKeyWrap;
    public const ulong AesKeyWrapKwp = Ckm.AesKeyWrapKwp;
    public const ulong CloudHsmAesGcm = Ckm.CloudhsmAesGcm;
    public const ulong CloudHsmAesKeyWrapPkcs5Pad = Ckm.CloudhsmAesKeyWrapPkcs5Pad;

    public const ulong MlDsaKeyPairGen = Ckm.MlDsaKeyPairGen;
    public const ulong MlDsaPure = Ckm.MlDsa;
    public const ulong MlDsaExternalMu = Ckm.SrMlDsaExternalMu;
    public const ulong Ecdh1Derive = Ckm.Ecdh1Derive;

    private const ulong TemporaryKeyBits = 256;

    /// <summary>Returns a mechanism without a parameter.</summary>
    public static WireMechanism Plain(ulong number) => new(number, (ulong)Shape.None, null, null, null, null, null, null, null);

    /// <summary>Returns RSASSA-PSS, which signs a digest.</summary>
    /// <param name="hash">The CKM_ number of the hash.</param>
    /// <param name="mgf">The CKG_ number.</param>
    /// <param name="saltBytes">The length of the salt in bytes.</param>
    public static WireMechanism Pss(ulong hash, ulong mgf, ulong saltBytes) => new(RsaPkcsPss, (ulong)Shape.Pss, null, null, saltBytes, hash, mgf, null, null);

    /// <summary>Returns ECDH with the key derivation function of X9.63 and SHA-256.</summary>
    /// <param name="point">The other party's public key, uncompressed.</param>
    /// <param name="sharedInfo">An input of the key derivation function.</param>
    public static WireMechanism EcdhX963Sha256(byte[] point, byte[] sharedInfo) =>
        new(Ecdh1Derive, (ulong)Shape.Ecdh, point, sharedInfo, null, Ckd.Sha256Kdf, null, null, null);

    /// <summary>Returns ML-DSA without a context.</summary>
    public static WireMechanism MlDsa() => new(MlDsaPure, (ulong)Shape.SignContext, null, null, null, null, null, null, null);

    /// <summary>Returns ML-DSA for a message representative that the caller has computed.</summary>
    public static WireMechanism MlDsaOfMu() => new(MlDsaExternalMu, (ulong)Shape.SignContext, null, null, null, null, null, null, null);

    /// <summary>Returns Ed25519.</summary>
    public static WireMechanism Ed25519() => new(Eddsa, (ulong)Shape.Eddsa, null, null, 0, null, null, null, null);

    /// <summary>Returns Ed25519ph, which signs a SHA-512 digest.</summary>
    public static WireMechanism Ed25519OfDigest() => new(Eddsa, (ulong)Shape.Eddsa, null, null, 2, null, null, null, null);

    /// <summary>Returns AES-GCM. The HSM generates the IV and puts it before the ciphertext.</summary>
    /// <param name="aad">The associated data, or null.</param>
    /// <param name="tagBits">The length of the tag in bits.</param>
    public static WireMechanism Gcm(byte[]? aad, ulong tagBits) => new(CloudHsmAesGcm, (ulong)Shape.Gcm, null, aad, tagBits, null, null, null, null);

    /// <summary>Returns RSAES-OAEP without a label.</summary>
    /// <param name="hash">The CKM_ number of the hash.</param>
    /// <param name="mgf">The CKG_ number.</param>
    public static WireMechanism Oaep(ulong hash, ulong mgf) => new(RsaPkcsOaep, (ulong)Shape.Oaep, null, null, null, hash, mgf, null, null);

    /// <summary>Returns RSA-OAEP with AES key wrap: RSA-OAEP encrypts a temporary AES-256 key, which wraps the key.</summary>
    /// <param name="hash">The CKM_ number of the hash.</param>
    /// <param name="mgf">The CKG_ number.</param>
    public static WireMechanism RsaAes(ulong hash, ulong mgf) =>
        new(RsaAesKeyWrap, (ulong)Shape.RsaAesWrap, null, null, TemporaryKeyBits, hash, mgf, null, null);
}
