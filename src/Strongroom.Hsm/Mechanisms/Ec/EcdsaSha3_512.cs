using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDSA_SHA3_512, PKCS#11 3.2, 6.3.12; FIPS 186-5 6 with SHA3-512.
public sealed class EcdsaSha3_512 : EcdsaMechanism
{
    public override ulong Number => 0x104A;

    public override string Name => "CKM_ECDSA_SHA3_512";

    protected override DigestAlgorithm? Hash => DigestAlgorithm.Sha3_512;
}
