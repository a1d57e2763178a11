using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Sha;

// CKM_SHA_1, PKCS#11 3.2, 6.18; FIPS 180-4. It is not approved for new signatures, but for other digests it is allowed.
public sealed class Sha1 : DigestMechanism
{
    public override ulong Number => 0x220;

    public override string Name => "CKM_SHA_1";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha1;
}
