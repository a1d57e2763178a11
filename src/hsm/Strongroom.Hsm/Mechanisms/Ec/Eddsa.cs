using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_EDDSA, PKCS#11 3.2, 6.3.16; FIPS 186-5 7, RFC 8032 5.1. Without a parameter, or with an empty one, it is Ed25519. With phFlag it is
// Ed25519ph, with only a context it is Ed25519ctx. The last two are only available in NON_FIPS clusters.
// Our addition to the standard: if Bits is 2, it is Ed25519ph and the input is the SHA-512 of the message, which the client has computed.
// Ed25519 and Ed25519ctx read the message twice (RFC 8032 5.1.6). So if the message arrives in parts, up to 1 MiB is buffered. A message in
// one part can be as long as a request. For Ed25519ph, a message in parts can have any length.
public sealed class Eddsa() : Mechanism(Ckm.Eddsa, "CKM_EDDSA")
{
    private const ulong PrehashForm = 1;
    private const ulong DigestForm = 2;

    public override MechanismFlags Flags => MechanismFlags.Sign | MechanismFlags.Verify | MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve;

    public override KeySizes KeySizes => KeySizes.Raw;

    public override ParameterShape Shape => ParameterShape.Eddsa;

    public override bool Multipart => true;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        type == KeyType.EcEdwards && objectClass == (use == Use.Sign ? ObjectClass.PrivateKey : ObjectClass.PublicKey);

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        // Bits selects the form (0 to DigestForm), and Iv carries the context.
        if (call.Bits is > DigestForm || call.Iv.GetValueOrDefault().Length > Ed25519Variant.LongestContext)
        {
            return MechanismRefusals.ParameterShape;
        }

        return mode == ClusterMode.Fips && IsVariant(call) ? MechanismRefusals.NotApproved : Outcome.Ok;
    }

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: Ed25519.SignatureSize, Add: 0, Block: 1, MaxInput: 0);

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
        if (FormOf(call) == Ed25519Form.Digest && data.Length != DigestAlgorithm.Sha512.Size)
        {
            return MechanismRefusals.DataLength;
        }

        var done = use == Use.Sign ? Sign(call, (RawKey)key!, data, output) : Verify(call, (RawKey)key!, data, signature);
        return done.IsOk ? DrawnIv.None : done.Cause;
    }

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        // The parameter is in the request's memory, which is freed before the operation ends. So copy it.
        var copy = call with { Iv = call.Iv.GetValueOrDefault().ToArray() };
        return FormOf(call) == Ed25519Form.Prehash
            ? new HashedOperation(key!, DigestAlgorithm.Sha512, CreateFinalStep(use, copy with { Bits = DigestForm }, mode))
            : new HeldBackOperation(use, key!, CreateFinalStep(use, copy, mode));
    }

    private static Outcome Sign(in MechanismCall call, RawKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var signature = output.GetExactSpan(Ed25519.SignatureSize);
        if (IsVariant(call))
        {
            using var seed = key.Evp.ReadRawPrivate();
            Ed25519Variant.Sign(seed.Span, FormOf(call), call.Iv.GetValueOrDefault().Span, data, signature);
        }
        else
        {
            key.Evp.SignWhole(data, signature);
        }

        output.Advance(Ed25519.SignatureSize);
        return Outcome.Ok;
    }

    private static Outcome Verify(in MechanismCall call, RawKey key, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != Ed25519.SignatureSize)
        {
            return MechanismRefusals.SignatureLength;
        }

        var valid = IsVariant(call)
            ? Ed25519Variant.Verify(key.Evp.ReadRawPublic(), FormOf(call), call.Iv.GetValueOrDefault().Span, data, signature)
            : key.Evp.VerifyWhole(data, signature);
        return valid ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }

    private static Ed25519Form FormOf(in MechanismCall call) =>
        call.Bits switch
        {
            PrehashForm => Ed25519Form.Prehash,
            DigestForm => Ed25519Form.Digest,
            _ => Ed25519Form.Context,
        };

    // Whether the call is Ed25519ph or Ed25519ctx. Plain Ed25519 is the Context form with an empty context (in Iv).
    internal static bool IsVariant(in MechanismCall call) => FormOf(call) != Ed25519Form.Context || !call.Iv.GetValueOrDefault().IsEmpty;
}
