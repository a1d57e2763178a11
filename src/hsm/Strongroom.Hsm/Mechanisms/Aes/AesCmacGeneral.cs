using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CMAC_GENERAL, PKCS#11 3.2, 6.14.2; SP 800-38B. The parameter states the length of the result.
public sealed class AesCmacGeneral : AesCmac
{
    public override ulong Number => Ckm.AesCmacGeneral;

    public override string Name => "CKM_AES_CMAC_GENERAL";

    protected override bool IsGeneral => true;
}
