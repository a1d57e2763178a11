using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_HASH_ML_DSA_SHA384, PKCS#11 3.2, 6.67.7; FIPS 204 5.4 with a hash of FIPS 180-4.
public sealed class HashMlDsaSha384 : HashMlDsaMechanism
{
    public override ulong Number => 0x25;

    public override string Name => "CKM_HASH_ML_DSA_SHA384";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha384;
}
