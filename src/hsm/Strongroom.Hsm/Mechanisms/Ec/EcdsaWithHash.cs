namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDSA_SHA…, PKCS#11 3.2, 6.3.12; FIPS 186-5 6. With SHA-1, it only verifies in FIPS mode (SP 800-131A 3).
public sealed class EcdsaWithHash(ulong number, string name, DigestAlgorithm hash) : EcdsaMechanism
{
    public override ulong Number => number;

    public override string Name => name;

    protected override DigestAlgorithm? Hash => hash;
}
