namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_SHA…_RSA_PKCS, PKCS#11 3.2, 6.1.13; RFC 8017 8.2. With SHA-1, it only verifies in FIPS mode (SP 800-131A 3).
public sealed class RsaPkcsWithHash(ulong number, string name, DigestAlgorithm hash) : RsaPkcsMechanism(number, name)
{
    protected override DigestAlgorithm? Hash => hash;
}
