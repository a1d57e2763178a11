using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Sha;

// CKM_SHA512_256, PKCS#11 3.2, 6.23; FIPS 180-4 5.3.6 and 6.7: SHA-512 with a different initial value, truncated to 256 bits.
public sealed class Sha512_256 : DigestMechanism
{
    public override ulong Number => 0x4C;

    public override string Name => "CKM_SHA512_256";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_256;
}
