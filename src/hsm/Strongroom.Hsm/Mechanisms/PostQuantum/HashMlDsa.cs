using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms.HashAndHmac;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

// CKM_HASH_ML_DSA, PKCS#11 3.2, 6.67.6; FIPS 204 5.4. The input is a hash, and the parameter names the hash function.
public sealed class HashMlDsa() : MlDsaMechanism(Ckm.HashMlDsa, "CKM_HASH_ML_DSA")
{
    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (FindApprovedHash(call) is not { } hash)
        {
            return MechanismRefusals.HashUnknown;
        }

        // Clear Hash, because the base class refuses every parameter that names a hash.
        Outcome baseCheck = base.CheckCall(use, call with { Hash = null }, key, mode);
        return baseCheck.IsOk ? CheckHash(use, hash, key, mode) : baseCheck;
    }

    protected override int LongestInput(in MechanismCall call) => FindApprovedHash(call)!.Size;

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
        var hash = FindApprovedHash(call)!;
        return data.Length == hash.Size ? SignOrVerifyHash(use, call, (PostQuantumKey)key!, hash, data, signature, output) : MechanismRefusals.DataLength;
    }

    private static DigestAlgorithm? FindApprovedHash(in MechanismCall call) =>
        HashMechanisms.FromMechanism(call.Hash) is { ApprovedForSigning: true } hash ? hash : null;
}
