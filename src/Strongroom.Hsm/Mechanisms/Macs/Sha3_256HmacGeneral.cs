using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA3_256_HMAC_GENERAL, PKCS#11 3.2, 6.21; FIPS 198-1. The parameter states the length of the result.
public sealed class Sha3_256HmacGeneral : HmacMechanism
{
    public override ulong Number => 0x2B2;

    public override string Name => "CKM_SHA3_256_HMAC_GENERAL";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha3_256;

    protected override KeyType OwnKeyType => KeyType.Sha3_256Hmac;

    protected override bool IsGeneral => true;
}
