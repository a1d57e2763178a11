using System.Buffers;
using System.Security.Cryptography;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The family of message authentication codes. The parameter of a _GENERAL mechanism is the length of the result, which is the beginning of
/// the whole code. Other mechanisms return the whole code. In FIPS mode the result must have at least 32 bits (SP 800-107 5.3.3, SP 800-38B
/// A.2).
/// </summary>
public abstract class MacMechanism(ulong number, string name) : Mechanism(number, name)
{
    private const ulong MinApprovedLength = 4;
    private const int MaxCodeLength = 64;

    public sealed override MechanismFlags Flags => MechanismFlags.Sign | MechanismFlags.Verify;

    public sealed override ParameterShape Shape => IsGeneral ? ParameterShape.Length : ParameterShape.None;

    public sealed override bool Multipart => true;

    /// <summary>Whether the caller chooses the length.</summary>
    protected abstract bool IsGeneral { get; }

    /// <summary>Length of the whole code, in bytes.</summary>
    protected abstract int FullSize { get; }

    protected abstract MacStream Start(SecretKey key);

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        ulong minLength = mode == ClusterMode.Fips ? MinApprovedLength : 1;
        var macLength = call.Bits; // in bytes; only the *_GENERAL mechanisms have this parameter
        bool isValid = !IsGeneral || (macLength >= minLength && macLength <= (ulong)FullSize);
        return isValid ? Outcome.Ok : MechanismRefusals.MacLength;
    }

    protected sealed override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        new(Fixed: MacLengthOf(call), Add: 0, Block: 1, MaxInput: 0);

    protected sealed override Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        using var mac = Start((SecretKey)key!);
        mac.Update(data);
        var done = SignOrVerify(use, mac, MacLengthOf(call), signature, output);
        return done.IsOk ? DrawnIv.None : done.Cause;
    }

    protected sealed override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) =>
        new MacOperation(use, Start((SecretKey)key!), MacLengthOf(call));

    private static Outcome SignOrVerify(Use use, MacStream mac, int size, ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        Span<byte> fullMac = stackalloc byte[MaxCodeLength];
        mac.Finish(fullMac);
        var code = fullMac[..size];
        if (use == Use.Sign)
        {
            output.Write(code);
            return Outcome.Ok;
        }

        if (signature.Length != size)
        {
            return MechanismRefusals.SignatureLength;
        }

        return CryptographicOperations.FixedTimeEquals(code, signature) ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }

    private int MacLengthOf(in MechanismCall call) => IsGeneral ? (int)call.Bits!.Value : FullSize;

    // libcrypto's context contains the key schedule, so the key itself is no longer needed.
    private sealed class MacOperation(Use use, MacStream mac, int size) : Operation
    {
        public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
        {
            mac.Update(data);
            return Outcome.Ok;
        }

        public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output) => SignOrVerify(use, mac, size, signature, output);

        public override void Dispose() => mac.Dispose();
    }
}
