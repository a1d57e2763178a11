using Strongroom.Hsm.Mechanisms.PostQuantum;

namespace Strongroom.Hsm.Mechanisms.CloudHsm;

// CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN, CloudHSM's number for the standard mechanism. The parameter set is in CKA_PARAMETER_SET, as in the
// standard.
public sealed class CloudHsmMlDsaKeyPairGen : MlDsaKeyPairGen
{
    public override ulong Number => 0x8000001C;

    public override string Name => "CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN";
}
