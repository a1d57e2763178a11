using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_ML_DSA_KEY_PAIR_GEN, PKCS#11 3.2, 6.67.4; FIPS 204 6.1. CKA_PARAMETER_SET in the public template selects the parameter set.
// BouncyCastle computes it.
public class MlDsaKeyPairGen : PostQuantumKeyPairGeneration
{
    public override ulong Number => Ckm.MlDsaKeyPairGen;

    public override string Name => "CKM_ML_DSA_KEY_PAIR_GEN";

    public override KeySizes KeySizes => KeySizes.MlDsa;

    public override KeyType? GeneratedType => KeyType.MlDsa;
}
