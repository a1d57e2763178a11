using Strongroom.Hsm.Mechanisms.PostQuantum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN, CloudHSM's number for the standard mechanism. The parameter set is in CKA_PARAMETER_SET, as in the
// standard.
public sealed class CloudHsmMlDsaKeyPairGen : MlDsaKeyPairGen
{
    public override ulong Number => Ckm.CloudhsmMlDsaKeyPairGen;

    public override string Name => "CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN";
}
