using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDSA_SHA3_256, PKCS#11 3.2, 6.3.12; FIPS 186-5 6 with SHA3-256.
public sealed class EcdsaSha3_256 : EcdsaMechanism
{
    public override ulong Number => 0x1048;

    public override string Name => "CKM_ECDSA_SHA3_256";

    protected override DigestAlgorithm? Hash => DigestAlgorithm.Sha3_256;
}
