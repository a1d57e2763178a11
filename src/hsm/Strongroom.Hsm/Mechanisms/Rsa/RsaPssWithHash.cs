namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SHA…_RSA_PKCS_PSS, PKCS#11 3.2, 6.1.14; RFC 8017 8.1. The parameter must name the same hash function. With SHA-1, it only
// verifies in FIPS mode (SP 800-131A 3).
public sealed class RsaPssWithHash(ulong number, string name, DigestAlgorithm hash) : RsaPssMechanism
{
    public override ulong Number => number;

    public override string Name => name;

    protected override DigestAlgorithm? Hash => hash;
}
