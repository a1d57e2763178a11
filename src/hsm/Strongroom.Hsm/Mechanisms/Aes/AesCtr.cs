using System.Buffers;
using System.Buffers.Binary;
using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Aes;

// CKM_AES_CTR, PKCS#11 3.2, 6.13.7; SP 800-38A 6.5. The parameter contains the first counter block, and how many of its last bits are the
// counter. As the standard requires, data is refused if it is so long that the counter would overflow.
// If all 128 bits are the counter, it may overflow, as in SP 800-38A B.1, because no block can be repeated. OpenSSL and Java always use
// such a counter and start with a random block.
public sealed class AesCtr() : CipherMechanism(Ckm.AesCtr, "CKM_AES_CTR")
{
    private const int BlockSize = 16;

    public override MechanismFlags Flags => MechanismFlags.Encrypt | MechanismFlags.Decrypt;

    public override KeySizes KeySizes => KeySizes.Aes;

    public override ParameterShape Shape => ParameterShape.Ctr;

    public override bool Multipart => true;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (call.Bits is not (>= 1 and <= 128)) // the width of the counter
        {
            return MechanismRefusals.CounterBits;
        }

        return call.Iv is { Length: BlockSize } ? Outcome.Ok : MechanismRefusals.IvLength;
    }

    protected override bool IsPlaintextLengthValid(in MechanismCall call, int length) => (ulong)length <= BytesUntilOverflow(call);

    protected override bool IsCiphertextLengthValid(in MechanismCall call, int length) => (ulong)length <= BytesUntilOverflow(call);

    protected override DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var iv = call.Iv!.Value.Span;
        var target = output.GetExactSpan(data.Length + 2 * BlockSize);
        output.Advance(BlockCipher.Encrypt(CipherAlgorithm.AesCtr, key.Value, iv, padding: false, data, target));
        return DrawnIv.None;
    }

    protected override bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written) =>
        BlockCipher.TryDecrypt(CipherAlgorithm.AesCtr, key.Value, call.Iv!.Value.Span, padding: false, data, output, out written);

    protected override Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) =>
        new StreamingOperation(
            new CipherStream(CipherAlgorithm.AesCtr, use == Use.Encrypt, ((SecretKey)key!).Value, call.Iv!.Value.Span, padding: false),
            use == Use.Encrypt,
            blockSize: 1,
            BytesUntilOverflow(call)
        );

    // Returns how many bytes of key stream there are before the counter overflows.
    private static ulong BytesUntilOverflow(in MechanismCall call)
    {
        var bits = (int)call.Bits!.Value;
        if (bits == 128)
        {
            return ulong.MaxValue; // a counter that fills the block may wrap, because no block can repeat
        }

        var counterValues = UInt128.One << bits;
        var firstCounter = BinaryPrimitives.ReadUInt128BigEndian(call.Iv!.Value.Span) & (counterValues - 1);
        var blocksLeft = counterValues - firstCounter;
        return blocksLeft > ulong.MaxValue / BlockSize ? ulong.MaxValue : (ulong)blocksLeft * BlockSize;
    }
}
