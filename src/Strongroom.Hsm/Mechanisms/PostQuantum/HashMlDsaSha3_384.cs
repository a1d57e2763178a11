using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_HASH_ML_DSA_SHA3_384, PKCS#11 3.2, 6.67.7; FIPS 204 5.4 with SHA3-384.
public sealed class HashMlDsaSha3_384 : HashMlDsaMechanism
{
    public override ulong Number => 0x29;

    public override string Name => "CKM_HASH_ML_DSA_SHA3_384";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_384;
}
