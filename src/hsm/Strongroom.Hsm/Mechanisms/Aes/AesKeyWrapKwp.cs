namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_KEY_WRAP_KWP, PKCS#11 3.2, 6.15; SP 800-38F KWP, RFC 5649. The input can have any length except 0.
public sealed class AesKeyWrapKwp(ulong number, string name) : AesKeyWrapMechanism(number, name)
{
    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesWrapPad;

    protected override bool IsPlaintextLengthValid(in MechanismCall call, int length) => length is >= 1 and <= MaxPlaintext;
}
