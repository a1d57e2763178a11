using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_HASH_ML_DSA_SHA3_512, PKCS#11 3.2, 6.67.7; FIPS 204 5.4 with SHA3-512.
public sealed class HashMlDsaSha3_512 : HashMlDsaMechanism
{
    public override ulong Number => 0x2A;

    public override string Name => "CKM_HASH_ML_DSA_SHA3_512";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_512;
}
