using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA512_224_HMAC, PKCS#11 3.2, 6.23; FIPS 198-1.
public sealed class Sha512_224Hmac : HmacMechanism
{
    public override ulong Number => 0x49;

    public override string Name => "CKM_SHA512_224_HMAC";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_224;

    protected override KeyType OwnKeyType => KeyType.Sha512_224Hmac;
}
