using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA512_224_HMAC_GENERAL, PKCS#11 3.2, 6.23; FIPS 198-1. The parameter states the length of the result.
public sealed class Sha512_224HmacGeneral : HmacMechanism
{
    public override ulong Number => 0x4A;

    public override string Name => "CKM_SHA512_224_HMAC_GENERAL";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_224;

    protected override KeyType OwnKeyType => KeyType.Sha512_224Hmac;

    protected override bool IsGeneral => true;
}
