using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

/// <summary>
/// The family of HashML-DSA mechanisms in which the HSM computes the hash (PKCS#11 3.2, 6.67.7; FIPS 204 5.4). The input can be in one
/// part, or in parts of any length.
/// </summary>
public sealed class HashMlDsaMechanism(ulong number, string name, DigestAlgorithm hash) : MlDsaMechanism(number, name)
{
    public override bool Multipart => true;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) =>
        base.CheckCall(use, call, key, mode) is { IsOk: false } refused ? refused : CheckHash(use, hash, key, mode);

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
        Span<byte> digest = stackalloc byte[DigestAlgorithm.MaxSize];
        Digest.Compute(hash, data, digest);
        return SignOrVerifyHash(use, call, (PostQuantumKey)key!, hash, digest[..hash.Size], signature, output);
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        // The parameter is in the request's memory, which is freed before the operation ends. So copy it.
        var copy = call with { Iv = call.Iv.GetValueOrDefault().ToArray() };
        return new HashedOperation(key!, hash, (retainedKey, digest, signature, output) =>
            SignOrVerifyHash(use, copy, (PostQuantumKey)retainedKey, hash, digest, signature, output).WithoutValue()
        );
    }
}
