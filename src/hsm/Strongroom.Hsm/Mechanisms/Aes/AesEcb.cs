using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_ECB, PKCS#11 3.2, 6.13.4. The input must consist of whole blocks. Programs use it to build other modes. It can't wrap keys,
// because equal blocks give equal ciphertexts.
public sealed class AesEcb() : BlockCipherMechanism(Ckm.AesEcb, "CKM_AES_ECB")
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesEcb;
}
