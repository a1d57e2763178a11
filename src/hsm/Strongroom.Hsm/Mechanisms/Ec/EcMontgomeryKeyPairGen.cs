using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_EC_MONTGOMERY_KEY_PAIR_GEN, PKCS#11 3.2, 6.3.10; RFC 7748. Generates X25519 keys. SP 800-56A does not approve them.
public sealed class EcMontgomeryKeyPairGen : RawKeyPairGeneration
{
    public override ulong Number => Ckm.EcMontgomeryKeyPairGen;

    public override string Name => "CKM_EC_MONTGOMERY_KEY_PAIR_GEN";

    public override FipsApproval Approval => FipsApproval.None;

    public override KeyType? GeneratedType => KeyType.EcMontgomery;
}
