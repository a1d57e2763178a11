using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA3_224_HMAC, PKCS#11 3.2, 6.21; FIPS 198-1 with SHA3-224.
public sealed class Sha3_224Hmac : HmacMechanism
{
    public override ulong Number => 0x2B6;

    public override string Name => "CKM_SHA3_224_HMAC";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_224;

    protected override KeyType OwnKeyType => KeyType.Sha3_224Hmac;
}
