using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_HKDF_DATA, PKCS#11 3.2, 6.62.4. Like CKM_HKDF_DERIVE, but the result is a data object that its owner can read.
public sealed class HkdfData : HkdfDerive
{
    public override ulong Number => Ckm.HkdfData;

    public override string Name => "CKM_HKDF_DATA";

    public override bool DerivesData => true;
}
