using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_GENERIC_SECRET_KEY_GEN, PKCS#11 3.2, 6.10.3. The key has 1 to 800 bytes. In FIPS mode it has at least 14 bytes, which are the 112
// bits that an HMAC key needs.
public sealed class GenericSecretKeyGen : SecretKeyGeneration
{
    public override ulong Number => Ckm.GenericSecretKeyGen;

    public override string Name => "CKM_GENERIC_SECRET_KEY_GEN";

    public override KeySizes KeySizes => KeySizes.Secret;

    public override KeyType? GeneratedType => KeyType.GenericSecret;

    protected override int MinApprovedLength => 14;
}
