using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SHA512_RSA_PKCS_PSS, PKCS#11 3.2, 6.1.14; RFC 8017 8.1 with SHA-512. The parameter must name the same hash function.
public sealed class Sha512RsaPkcsPss : RsaPssMechanism
{
    public override ulong Number => 0x45;

    public override string Name => "CKM_SHA512_RSA_PKCS_PSS";

    protected override DigestAlgorithm? Hash => DigestAlgorithm.Sha512;
}
