using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDH1_COFACTOR_DERIVE, PKCS#11 3.2, 6.3.18. All supported curves have the cofactor 1, so the result is the same as that of
// CKM_ECDH1_DERIVE.
public sealed class Ecdh1CofactorDerive : Ecdh1Derive
{
    public override ulong Number => Ckm.Ecdh1CofactorDerive;

    public override string Name => "CKM_ECDH1_COFACTOR_DERIVE";
}
