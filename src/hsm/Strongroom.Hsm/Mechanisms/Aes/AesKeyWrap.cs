namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_KEY_WRAP, PKCS#11 3.2, 6.15; SP 800-38F KW, RFC 3394. The input must have at least 16 bytes and be a multiple of 8. The PKCS#8
// encoding of a private key rarely has such a length, so use CKM_AES_KEY_WRAP_KWP for private keys.
public sealed class AesKeyWrap(ulong number, string name) : AesKeyWrapMechanism(number, name)
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesWrap;

    protected override bool IsPlaintextLengthValid(in MechanismCall call, int length) => length is >= 16 and <= MaxPlaintext && length % 8 == 0;
}
