using System.Buffers;

namespace Strongroom.Hsm.Mechanisms;

// A block cipher operation in parts. Complete output is returned at once. libcrypto's context contains the key schedule, so the key itself
// is no longer needed.
internal sealed class StreamingOperation(CipherStream cipher, bool encrypts, int blockSize, ulong limit = ulong.MaxValue) : Operation
{
    private const int MaxBlockSize = 16;
    private ulong _bytesTaken;

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if ((ulong)data.Length > limit - _bytesTaken)
        {
            return encrypts ? MechanismRefusals.DataLength : MechanismRefusals.EncryptedDataLength;
        }

        _bytesTaken += (ulong)data.Length;
        output.Advance(cipher.Update(data, output.GetExactSpan(cipher.OutputBound(data.Length))));
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        if (!cipher.TryFinish(output.GetExactSpan(MaxBlockSize), out var written))
        {
            if (encrypts)
            {
                return MechanismRefusals.DataLength;
            }

            // If the input consists of whole blocks, only the padding can be wrong.
            bool isWholeBlocks = _bytesTaken != 0 && _bytesTaken % (ulong)blockSize == 0;
            return isWholeBlocks ? MechanismRefusals.DecryptionFailed : MechanismRefusals.EncryptedDataLength;
        }

        output.Advance(written);
        return Outcome.Ok;
    }

    public override void Dispose() => cipher.Dispose();
}
