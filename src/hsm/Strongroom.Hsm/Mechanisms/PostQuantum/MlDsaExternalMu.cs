using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_SR_ML_DSA_EXTERNAL_MU, our own mechanism, because PKCS#11 3.2 has none for this. The input is the message representative μ of FIPS
// 204 6.2. It has 64 bytes, which the caller has computed from public key, context and message. So the context in the parameter must be
// empty.
public sealed class MlDsaExternalMu() : MlDsaMechanism(Ckm.SrMlDsaExternalMu, "CKM_SR_ML_DSA_EXTERNAL_MU")
{
    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) =>
        ContextOf(call).IsEmpty ? base.CheckCall(use, call, key, mode) : MechanismRefusals.ParameterShape;

    protected override int LongestInput(in MechanismCall call) => MlDsa.RepresentativeSize;

    protected override Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        var mlDsa = (PostQuantumKey)key!;
        var set = ParameterSetOf(mlDsa);
        if (data.Length != MlDsa.RepresentativeSize)
        {
            return MechanismRefusals.DataLength;
        }

        if (use == Use.Sign)
        {
            output.Write(MlDsa.SignRepresentative(set, mlDsa.Secret, IsDeterministic(call), data));
            return DrawnIv.None;
        }

        if (signature.Length != set.SignatureSize)
        {
            return MechanismRefusals.SignatureLength;
        }

        bool isValid = MlDsa.VerifyRepresentative(set, mlDsa.PublicKey, data, signature);
        return isValid ? DrawnIv.None : MechanismRefusals.SignatureInvalid;
    }
}
