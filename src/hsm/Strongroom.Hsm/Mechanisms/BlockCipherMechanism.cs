using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The family of ECB and CBC (SP 800-38A), with and without padding. The parameter of CBC is the IV of one block, which the caller chooses.
/// The ciphertext is not authenticated.
/// </summary>
public abstract class BlockCipherMechanism(ulong number, string name) : CipherMechanism(number, name)
{
    public sealed override KeySizes KeySizes => KeyType == KeyType.Des3 ? KeySizes.Des3 : KeySizes.Aes;

    public sealed override ParameterShape Shape => Cipher.IvSize == 0 ? ParameterShape.None : ParameterShape.Bytes;

    public sealed override bool Multipart => true;

    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt;

    protected abstract CipherAlgorithm Cipher { get; }

    /// <summary>Whether PKCS#7 padding is added and removed.</summary>
    protected virtual bool Pads => false;

    protected sealed override bool IsPlaintextLengthValid(in MechanismCall call, int length) => Pads || length % Cipher.BlockSize == 0;

    // With padding, a ciphertext has at least one block.
    protected sealed override bool IsCiphertextLengthValid(in MechanismCall call, int length) => length % Cipher.BlockSize == 0 && (length != 0 || !Pads);

    protected sealed override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) =>
        call.Iv.GetValueOrDefault().Length == Cipher.IvSize ? Outcome.Ok : MechanismRefusals.IvLength;

    protected sealed override OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) =>
        Pads && use is (Use.Encrypt or Use.Wrap)
            ? new OutputLength(Fixed: 0, Add: 1, Block: Cipher.BlockSize, MaxInput: 0) // padding adds at least 1 byte
            : new OutputLength(Fixed: 0, Add: 0, Block: 1, MaxInput: 0);

    protected sealed override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var target = output.GetExactSpan(data.Length + 2 * Cipher.BlockSize);
        output.Advance(BlockCipher.Encrypt(Cipher, key.Value, call.Iv.GetValueOrDefault().Span, Pads, data, target));
        return DrawnIv.None;
    }

    protected sealed override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written) =>
        BlockCipher.TryDecrypt(Cipher, key.Value, call.Iv.GetValueOrDefault().Span, Pads, data, output, out written);

    protected sealed override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) =>
        new StreamingOperation(
            new CipherStream(Cipher, use == Use.Encrypt, ((SecretKey)key!).Value, call.Iv.GetValueOrDefault().Span, Pads),
            use == Use.Encrypt,
            Cipher.BlockSize
        );
}
