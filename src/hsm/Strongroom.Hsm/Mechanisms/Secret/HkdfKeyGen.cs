using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_HKDF_KEY_GEN, PKCS#11 3.2, 6.62. Generates a random key that can only be used for HKDF.
public sealed class HkdfKeyGen : SecretKeyGeneration
{
    public override ulong Number => Ckm.HkdfKeyGen;

    public override string Name => "CKM_HKDF_KEY_GEN";

    public override KeySizes KeySizes => KeySizes.Secret;

    public override KeyType? GeneratedType => KeyType.Hkdf;

    protected override int MinApprovedLength => 14;
}
