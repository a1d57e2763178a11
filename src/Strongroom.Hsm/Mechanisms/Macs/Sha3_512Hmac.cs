using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA3_512_HMAC, PKCS#11 3.2, 6.21; FIPS 198-1 with SHA3-512.
public sealed class Sha3_512Hmac : HmacMechanism
{
    public override ulong Number => 0x2D1;

    public override string Name => "CKM_SHA3_512_HMAC";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_512;

    protected override KeyType OwnKeyType => KeyType.Sha3_512Hmac;
}
