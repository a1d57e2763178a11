using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CBC_ENCRYPT_DATA, PKCS#11 3.2, 6.28, with CK_AES_CBC_ENCRYPT_DATA_PARAMS.
public sealed class AesCbcEncryptData() : AesEncryptDataMechanism(Ckm.AesCbcEncryptData, "CKM_AES_CBC_ENCRYPT_DATA")
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesCbc;
}
