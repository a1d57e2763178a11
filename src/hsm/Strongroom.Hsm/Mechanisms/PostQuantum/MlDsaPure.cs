using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_ML_DSA, PKCS#11 3.2, 6.67.5; FIPS 204 5.2 and 5.3. Signs the message itself, not its hash. The message can be in one part, or in
// parts of any length.
public sealed class MlDsaPure() : MlDsaMechanism(Ckm.MlDsa, "CKM_ML_DSA")
{
    public override bool Multipart => true;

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
        using var operation = new Signing(use, call, (PostQuantumKey)key!);
        operation.Update(data, output);
        var done = operation.Finish(signature, output);
        return done.IsOk ? DrawnIv.None : done.Cause;
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) =>
        new Signing(use, call, (PostQuantumKey)key!);

    private sealed class Signing(Use use, in MechanismCall call, PostQuantumKey key) : Operation
    {
        private readonly int _signatureSize = ParameterSetOf(key).SignatureSize;
        private readonly MlDsaStream _message =
            use == Use.Sign
                ? MlDsaStream.ForSigning(ParameterSetOf(key), key.Secret, ContextOf(call), IsDeterministic(call))
                : MlDsaStream.ForVerifying(ParameterSetOf(key), key.PublicKey, ContextOf(call));

        public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
        {
            _message.Update(data);
            return Outcome.Ok;
        }

        public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
        {
            if (use != Use.Verify)
            {
                output.Write(_message.Sign());
                return Outcome.Ok;
            }

            if (signature.Length != _signatureSize)
            {
                return MechanismRefusals.SignatureLength;
            }

            return _message.Verify(signature) ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
        }

        public override void Dispose() => _message.Dispose();
    }
}
