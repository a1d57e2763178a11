using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>The mechanisms that the commands use, with their parameters in the protocol. A hash is a CKM_ number, and an mgf a CKG_ number.</summary>
internal static class Mechanisms
{
    private const ulong TemporaryKeyBits = 256;
    private const ulong PrehashedDigest = 2; // See WireMechanism.Bits.

    public static WireMechanism Plain(ulong number) => new(number, (ulong)Shape.None);

    /// <summary>Returns RSA-PSS. The field Bits carries the salt's length, in bytes.</summary>
    public static WireMechanism Pss(ulong hash, ulong mgf, ulong saltBytes) => new(Ckm.RsaPkcsPss, (ulong)Shape.Pss, Bits: saltBytes, Hash: hash, Mgf: mgf);

    /// <summary>Returns ECDH with the key derivation function of X9.63 and SHA-256.</summary>
    /// <param name="point">The other party's public key, uncompressed.</param>
    /// <remarks>WireMechanism has no fields for ECDH, so Iv, Aad and Hash carry its parameters.</remarks>
    public static WireMechanism EcdhX963Sha256(byte[] point, byte[] sharedInfo) =>
        new(Ckm.Ecdh1Derive, (ulong)Shape.Ecdh, Iv: point, Aad: sharedInfo, Hash: Ckd.Sha256Kdf);

    /// <summary>Returns ML-DSA without a context.</summary>
    public static WireMechanism MlDsa() => new(Ckm.MlDsa, (ulong)Shape.SignContext);

    /// <summary>Returns ML-DSA for a message representative that the caller has computed.</summary>
    public static WireMechanism MlDsaOfMu() => new(Ckm.SrMlDsaExternalMu, (ulong)Shape.SignContext);

    public static WireMechanism Ed25519() => new(Ckm.Eddsa, (ulong)Shape.Eddsa, Bits: 0);

    /// <summary>Returns Ed25519ph, which signs a SHA-512 digest.</summary>
    public static WireMechanism Ed25519OfDigest() => new(Ckm.Eddsa, (ulong)Shape.Eddsa, Bits: PrehashedDigest);

    /// <summary>Returns AES-GCM. The HSM generates the IV and puts it before the ciphertext.</summary>
    public static WireMechanism Gcm(byte[]? aad, ulong tagBits) => new(Ckm.CloudhsmAesGcm, (ulong)Shape.Gcm, Iv: null, aad, tagBits);

    /// <summary>Returns RSAES-OAEP without a label.</summary>
    public static WireMechanism Oaep(ulong hash, ulong mgf) => new(Ckm.RsaPkcsOaep, (ulong)Shape.Oaep, Hash: hash, Mgf: mgf);

    /// <summary>Returns RSA-OAEP with AES key wrap: RSA-OAEP encrypts a temporary AES-256 key, which wraps the key.</summary>
    public static WireMechanism RsaAes(ulong hash, ulong mgf) => new(Ckm.RsaAesKeyWrap, (ulong)Shape.RsaAesWrap, Bits: TemporaryKeyBits, Hash: hash, Mgf: mgf);
}
