using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD, CloudHSM's number for RFC 5649.
public sealed class CloudHsmAesKeyWrapZeroPad : AesKeyWrapKwp
{
    public override ulong Number => Ckm.CloudhsmAesKeyWrapZeroPad;

    public override string Name => "CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD";
}
