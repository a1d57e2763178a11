using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD, CloudHSM's number for RFC 3394 with a padded key. CloudHSM does not document the padding. We use
// that of PKCS#5, 1 to 8 bytes.
public sealed class CloudHsmAesKeyWrapPkcs5Pad : AesKeyWrapPad
{
    public override ulong Number => Ckm.CloudhsmAesKeyWrapPkcs5Pad;

    public override string Name => "CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD";
}
