using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_SP800_108_FEEDBACK_KDF, PKCS#11 3.2, 6.42.4; SP 800-108 4.2. For the first block, the parameter's initial value is used as the
// previous block. It may be empty.
public sealed class Sp800108FeedbackKdf() : Sp800108Mechanism(Ckm.Sp800_108FeedbackKdf, "CKM_SP800_108_FEEDBACK_KDF")
{
    public override ParameterShape Shape => ParameterShape.Sp800108Feedback;

    protected override bool FeedsBack => true;
}
