using Strongroom.Crypto;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Mechanisms.Macs;

// CKM_SHA512_256_HMAC_GENERAL, PKCS#11 3.2, 6.23; FIPS 198-1. The parameter states the length of the result.
public sealed class Sha512_256HmacGeneral : HmacMechanism
{
    public override ulong Number => 0x4E;

    public override string Name => "CKM_SHA512_256_HMAC_GENERAL";

    protected override DigestAlgorithm Hash => DigestAlgorithm.Sha512_256;

    protected override KeyType OwnKeyType => KeyType.Sha512_256Hmac;

    protected override bool IsGeneral => true;
}
