using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CBC_PAD, PKCS#11 3.2, 6.13.6. It can wrap secret and private keys only in NON_FIPS clusters, because SP 800-38F 3.1 approves only
// authenticated key wrapping.
public sealed class AesCbcPad() : BlockCipherMechanism(Ckm.AesCbcPad, "CKM_AES_CBC_PAD")
{
    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap;

    protected override CipherAlgorithm Cipher => CipherAlgorithm.AesCbc;

    protected override bool Pads => true;

    public override bool IsApproved(Use use) => use is not Use.Wrap;
}
