using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SHA3_384_RSA_PKCS, PKCS#11 3.2, 6.1.13; RFC 8017 8.2 with SHA3-384.
public sealed class Sha3_384RsaPkcs : RsaPkcsMechanism
{
    public override ulong Number => 0x61;

    public override string Name => "CKM_SHA3_384_RSA_PKCS";

    protected override DigestAlgorithm? Hash => DigestAlgorithm.Sha3_384;
}
