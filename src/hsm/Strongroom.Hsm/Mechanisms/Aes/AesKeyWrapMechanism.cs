using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

/// <summary>
/// The base of the key wrapping mechanisms of SP 800-38F. The parameter is the initial value. If it is absent, the default value of the
/// standard is used.
/// </summary>
public abstract class AesKeyWrapMechanism(ulong number, string name) : CipherMechanism(number, name)
{
    /// <summary>The longest input in bytes. It is much longer than any key, and fits into a frame.</summary>
    protected const int MaxPlaintext = 1 << 16;

    /// <summary>The block size of these modes, in bytes.</summary>
    protected const int HalfBlock = 8;

    public sealed override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt | MechanismFlags.Wrap | MechanismFlags.Unwrap;

    public sealed override bool HidesWrappedKeys => true;

    public sealed override KeySizes KeySizes => KeySizes.Aes;

    public sealed override ParameterShape Shape => ParameterShape.OptionalBytes;

    protected abstract CipherAlgorithm Cipher { get; }

    protected sealed override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        var iv = call.Iv.GetValueOrDefault();
        return iv.IsEmpty || iv.Length == Cipher.IvSize ? Outcome.Ok : MechanismRefusals.IvLength;
    }

    protected override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        use is Use.Encrypt or Use.Wrap
            ? new OutputLength(Fixed: 0, Add: HalfBlock, Block: HalfBlock, MaxInput: MaxPlaintext)
            : new OutputLength(Fixed: 0, Add: 0, Block: 1, MaxInput: MaxPlaintext + 2 * HalfBlock);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var target = output.GetExactSpan(data.Length + 2 * HalfBlock);
        output.Advance(BlockCipher.Encrypt(Cipher, key.Value, call.Iv.GetValueOrDefault().Span, padding: false, data, target));
        return DrawnIv.None;
    }

    // The output of KW has at least three blocks of 8 bytes, and that of KWP at least two.
    protected sealed override bool IsCiphertextLengthValid(in MechanismCall call, int length)
    {
        int minBlocks = Cipher == CipherAlgorithm.AesWrap ? 3 : 2;
        return length >= minBlocks * HalfBlock && length <= MaxPlaintext + 2 * HalfBlock && length % HalfBlock == 0;
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written) =>
        BlockCipher.TryDecrypt(Cipher, key.Value, call.Iv.GetValueOrDefault().Span, padding: false, data, output, out written);
}
