using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.HashAndHmac;

/// <summary>The hash functions (PKCS#11 3.2, 6.18 to 6.23; FIPS 180-4 and FIPS 202).</summary>
public sealed class DigestMechanism(ulong number, string name, DigestAlgorithm hash) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.Digest;

    public override KeySizes KeySizes => KeySizes.None;

    public override bool Multipart => true;

    public override FipsApproval Approval => hash.ApprovedForSigning ? FipsApproval.Full : FipsApproval.Legacy;

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new OutputLength(Fixed: hash.Size, Add: 0, Block: 1, MaxInput: 0);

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
        Digest.Compute(hash, data, output.GetExactSpan(hash.Size));
        output.Advance(hash.Size);
        return DrawnIv.None;
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) => new DigestOperation(hash);

    private sealed class DigestOperation(DigestAlgorithm algorithm) : Operation
    {
        private readonly DigestStream _hash = new(algorithm);

        public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
        {
            _hash.Update(data);
            return Outcome.Ok;
        }

        public override Outcome Update(KeyMaterial key)
        {
            if (key is not SecretKey secret)
            {
                return MechanismRefusals.KeyIndigestible;
            }

            _hash.Update(secret.Value);
            return Outcome.Ok;
        }

        public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
        {
            _hash.Finish(output.GetExactSpan(algorithm.Size));
            output.Advance(algorithm.Size);
            return Outcome.Ok;
        }

        public override void Dispose() => _hash.Dispose();
    }
}
