using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.HashAndHmac;

// Finds hash functions by the CKM_SHA… and CKG_MGF1_SHA… numbers in parameters (PKCS#11 3.2, 6.1.8).
internal static class HashMechanisms
{
    public static DigestAlgorithm? FromMechanism(ulong? number) =>
        number switch
        {
            Ckm.Sha512_224 => DigestAlgorithm.Sha512_224,
            Ckm.Sha512_256 => DigestAlgorithm.Sha512_256,
            Ckm.Sha1 => DigestAlgorithm.Sha1,
            Ckm.Sha256 => DigestAlgorithm.Sha256,
            Ckm.Sha224 => DigestAlgorithm.Sha224,
            Ckm.Sha384 => DigestAlgorithm.Sha384,
            Ckm.Sha512 => DigestAlgorithm.Sha512,
            Ckm.Sha3_256 => DigestAlgorithm.Sha3_256,
            Ckm.Sha3_224 => DigestAlgorithm.Sha3_224,
            Ckm.Sha3_384 => DigestAlgorithm.Sha3_384,
            Ckm.Sha3_512 => DigestAlgorithm.Sha3_512,
            _ => null,
        };

    public static DigestAlgorithm? FromMgf(ulong? number) =>
        number switch
        {
            Ckg.Mgf1Sha1 => DigestAlgorithm.Sha1,
            Ckg.Mgf1Sha256 => DigestAlgorithm.Sha256,
            Ckg.Mgf1Sha384 => DigestAlgorithm.Sha384,
            Ckg.Mgf1Sha512 => DigestAlgorithm.Sha512,
            Ckg.Mgf1Sha224 => DigestAlgorithm.Sha224,
            Ckg.Mgf1Sha3_224 => DigestAlgorithm.Sha3_224,
            Ckg.Mgf1Sha3_256 => DigestAlgorithm.Sha3_256,
            Ckg.Mgf1Sha3_384 => DigestAlgorithm.Sha3_384,
            Ckg.Mgf1Sha3_512 => DigestAlgorithm.Sha3_512,
            _ => null,
        };
}
