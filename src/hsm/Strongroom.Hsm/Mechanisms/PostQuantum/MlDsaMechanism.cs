using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.PostQuantum;

/// <summary>
/// The family of ML-DSA signatures (FIPS 204 5). The optional parameter contains a context of at most 255 bytes, and whether signing uses
/// new random bytes. The default is to use them. BouncyCastle computes it. In FIPS mode, a signed hash must be as strong as the parameter
/// set (5.4).
/// </summary>
public abstract class MlDsaMechanism(ulong number, string name) : Mechanism(number, name)
{
    private const ulong Deterministic = 2; // CKH_DETERMINISTIC_REQUIRED; 0 (hedging preferred) and 1 (hedging required) both mean hedging here

    public sealed override MechanismFlags Flags => MechanismFlags.Sign | MechanismFlags.Verify;

    public sealed override KeySizes KeySizes => KeySizes.MlDsa;

    public sealed override ParameterShape Shape => ParameterShape.SignContext;

    protected sealed override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        type == KeyType.MlDsa && objectClass == (use == Use.Sign ? ObjectClass.PrivateKey : ObjectClass.PublicKey);

    // Bits carries the CK_HEDGE_TYPE, whose highest value is Deterministic. Iv carries the context.
    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) =>
        call.Bits is > Deterministic || call.Iv.GetValueOrDefault().Length > MlDsaParameterSet.LongestContext || call.Hash is not null
            ? MechanismRefusals.ParameterShape
            : Outcome.Ok;

    protected sealed override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: ParameterSetOf((PostQuantumKey)key!).SignatureSize, Add: 0, Block: 1, MaxInput: LongestInput(call));

    /// <summary>Length of the longest input in bytes; 0: no limit.</summary>
    protected virtual int LongestInput(in MechanismCall call) => 0;

    protected static MlDsaParameterSet ParameterSetOf(PostQuantumKey key) => (MlDsaParameterSet)key.Set;

    protected static ReadOnlySpan<byte> ContextOf(in MechanismCall call) => call.Iv.GetValueOrDefault().Span;

    protected static bool IsDeterministic(in MechanismCall call) => call.Bits == Deterministic;

    /// <summary>In FIPS mode, refuses to sign a hash that is weaker than the key's parameter set.</summary>
    protected static Outcome CheckHash(Use use, DigestAlgorithm hash, KeyMaterial key, ClusterMode mode)
    {
        bool signsInFipsMode = mode == ClusterMode.Fips && use == Use.Sign;
        bool isTooShort = signsInFipsMode && hash.Size < ParameterSetOf((PostQuantumKey)key).ShortestHash;
        return isTooShort ? MechanismRefusals.HashShort : Outcome.Ok;
    }

    protected static Outcome<DrawnIv> SignOrVerifyHash(
        Use use,
        in MechanismCall call,
        PostQuantumKey key,
        DigestAlgorithm hash,
        ReadOnlySpan<byte> digest,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        var set = ParameterSetOf(key);
        if (use == Use.Sign)
        {
            output.Write(MlDsa.SignHash(set, key.Secret, ContextOf(call), IsDeterministic(call), hash, digest));
            return DrawnIv.None;
        }

        if (signature.Length != set.SignatureSize)
        {
            return MechanismRefusals.SignatureLength;
        }

        bool isValid = MlDsa.VerifyHash(set, key.PublicKey, ContextOf(call), hash, digest, signature);
        return isValid ? DrawnIv.None : MechanismRefusals.SignatureInvalid;
    }
}
