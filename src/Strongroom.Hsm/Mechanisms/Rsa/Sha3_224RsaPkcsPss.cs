using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SHA3_224_RSA_PKCS_PSS, PKCS#11 3.2, 6.1.14; RFC 8017 8.1 with SHA3-224. The parameter must name the same hash function.
public sealed class Sha3_224RsaPkcsPss : RsaPssMechanism
{
    public override ulong Number => 0x67;

    public override string Name => "CKM_SHA3_224_RSA_PKCS_PSS";

    protected override DigestAlgorithm? Hash => DigestAlgorithm.Sha3_224;
}
