using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA3_224_HMAC_GENERAL, PKCS#11 3.2, 6.21; FIPS 198-1. The parameter states the length of the result.
public sealed class Sha3_224HmacGeneral : HmacMechanism
{
    public override ulong Number => 0x2B7;

    public override string Name => "CKM_SHA3_224_HMAC_GENERAL";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_224;

    protected override KeyType OwnKeyType => KeyType.Sha3_224Hmac;

    protected override bool IsGeneral => true;
}
