using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_EC_EDWARDS_KEY_PAIR_GEN, PKCS#11 3.2, 6.3.10; FIPS 186-5 A.2.3. Generates Ed25519 keys.
public sealed class EcEdwardsKeyPairGen : RawKeyPairGeneration
{
    public override ulong Number => Ckm.EcEdwardsKeyPairGen;

    public override string Name => "CKM_EC_EDWARDS_KEY_PAIR_GEN";

    public override KeyType? GeneratedType => KeyType.EcEdwards;
}
