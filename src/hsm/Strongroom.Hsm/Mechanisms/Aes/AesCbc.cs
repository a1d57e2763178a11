using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CBC, PKCS#11 3.2, 6.13.5. The input must consist of whole blocks. This mechanism can't wrap keys, because a wrongly unwrapped key
// could not be detected.
public sealed class AesCbc() : BlockCipherMechanism(Ckm.AesCbc, "CKM_AES_CBC")
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesCbc;
}
