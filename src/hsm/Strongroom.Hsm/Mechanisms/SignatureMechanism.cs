using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The family of signatures with key pairs. The private key signs, the public key verifies. A subclass defines the signature scheme for a
/// parameter, and which inputs it accepts.
/// </summary>
public abstract class SignatureMechanism(ulong number, string name) : Mechanism(number, name)
{
    public sealed override MechanismFlags Flags => MechanismFlags.Sign | MechanismFlags.Verify | MoreFlags;

    public sealed override bool Multipart => Hash is not null;

    public override FipsApproval Approval => Hash is { ApprovedForSigning: false } ? FipsApproval.Legacy : FipsApproval.Full;

    /// <summary>The hash function that the mechanism applies to its input; null if it signs the input itself.</summary>
    protected abstract DigestAlgorithm? Hash { get; }

    protected abstract KeyType KeyType { get; }

    protected virtual MechanismFlags MoreFlags => MechanismFlags.None;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        type == KeyType && objectClass == (use == Use.Sign ? ObjectClass.PrivateKey : ObjectClass.PublicKey);

    protected sealed override KeySizes SizesFor(Use use) => KeyType == KeyType.Rsa && use is (Use.Verify or Use.VerifyRecover) ? KeySizes.OldRsa : KeySizes;

    /// <summary>Returns the signature scheme. Called after the parameter was checked.</summary>
    protected abstract SignatureScheme SchemeOf(in MechanismCall call);

    /// <summary>The shortest and longest input in bytes, for mechanisms that sign the input itself.</summary>
    protected abstract (int Min, int Max) InputLengths(in MechanismCall call, AsymmetricKey key);

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key)
    {
        var longest = Hash is null ? InputLengths(call, (AsymmetricKey)key!).Max : 0; // 0: no limit
        return new OutputLength(Fixed: ((AsymmetricKey)key!).Evp.SignatureSize, Add: 0, Block: 1, MaxInput: longest);
    }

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
        var asymmetric = (AsymmetricKey)key!;
        Span<byte> digest = stackalloc byte[DigestAlgorithm.MaxSize];
        scoped var input = data;
        if (Hash is { } hash)
        {
            Digest.Compute(hash, data, digest);
            input = digest[..hash.Size];
        }
        else
        {
            var (min, max) = InputLengths(call, asymmetric);
            if (data.Length < min || data.Length > max)
            {
                return MechanismRefusals.DataLength;
            }
        }

        var done = use == Use.Sign ? Sign(asymmetric, SchemeOf(call), input, output) : Verify(asymmetric, SchemeOf(call), input, signature);
        return done.IsOk ? DrawnIv.None : done.Cause;
    }

    protected sealed override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        var scheme = SchemeOf(call);
        return new HashedOperation(key!, Hash!, (retainedKey, digest, signature, output) =>
            use == Use.Sign ? Sign((AsymmetricKey)retainedKey, scheme, digest, output) : Verify((AsymmetricKey)retainedKey, scheme, digest, signature)
        );
    }

    private static Outcome Sign(AsymmetricKey key, in SignatureScheme scheme, ReadOnlySpan<byte> input, IBufferWriter<byte> output)
    {
        var size = key.Evp.SignatureSize;
        key.Evp.Sign(scheme, input, output.GetExactSpan(size));
        output.Advance(size);
        return Outcome.Ok;
    }

    private static Outcome Verify(AsymmetricKey key, in SignatureScheme scheme, ReadOnlySpan<byte> input, ReadOnlySpan<byte> signature)
    {
        var size = key.Evp.SignatureSize;
        bool hasTwoEqualHalves = signature.Length >= 2 && signature.Length % 2 == 0;
        if (key is EcKey && signature.Length < size && hasTwoEqualHalves)
        {
            // Leading zeros of r and s may be missing (PKCS#11 3.2, 6.3.1). Java sends such signatures.
            var padded = new byte[size];
            var half = signature.Length / 2;
            signature[..half].CopyTo(padded.AsSpan((size / 2) - half));
            signature[half..].CopyTo(padded.AsSpan(size - half));
            signature = padded;
        }

        if (signature.Length != size)
        {
            return MechanismRefusals.SignatureLength;
        }

        return key.Evp.Verify(scheme, input, signature) ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }
}
