using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA512_256_HMAC, PKCS#11 3.2, 6.23; FIPS 198-1.
public sealed class Sha512_256Hmac : HmacMechanism
{
    public override ulong Number => 0x4D;

    public override string Name => "CKM_SHA512_256_HMAC";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_256;

    protected override KeyType OwnKeyType => KeyType.Sha512_256Hmac;
}
