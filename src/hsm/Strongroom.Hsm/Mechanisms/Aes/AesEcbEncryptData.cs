using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_ECB_ENCRYPT_DATA, PKCS#11 3.2, 6.28, with CK_KEY_DERIVATION_STRING_DATA.
public sealed class AesEcbEncryptData() : AesEncryptDataMechanism(Ckm.AesEcbEncryptData, "CKM_AES_ECB_ENCRYPT_DATA")
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesEcb;
}
