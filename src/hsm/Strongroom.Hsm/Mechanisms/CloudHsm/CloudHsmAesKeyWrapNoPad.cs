using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD, CloudHSM's number for RFC 3394.
public sealed class CloudHsmAesKeyWrapNoPad : AesKeyWrap
{
    public override ulong Number => Ckm.CloudhsmAesKeyWrapNoPad;

    public override string Name => "CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD";
}
