using Strongroom.Crypto;

namespace Strongroom.Hsm.Mechanisms.Sha;

// CKM_SHA512_224, PKCS#11 3.2, 6.23; FIPS 180-4 5.3.6 and 6.6: SHA-512 with a different initial value, truncated to 224 bits.
public sealed class Sha512_224 : DigestMechanism
{
    public override ulong Number => 0x48;

    public override string Name => "CKM_SHA512_224";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_224;
}
