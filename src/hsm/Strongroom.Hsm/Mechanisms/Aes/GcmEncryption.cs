using System.Buffers;

namespace Strongroom.Hsm.Mechanisms.Aes;

// AES-GCM encryption in parts, for input of any length. The ciphertext of each part is returned at once.
internal sealed class GcmEncryption : Operation
{
    private readonly AeadSealStream _cipher;
    private readonly int _tagSize;
    private byte[] _before;

    /// <param name="cipher">already started</param>
    /// <param name="tagSize">bytes</param>
    /// <param name="drawn">the generated IV that is returned together with the ciphertext, if any</param>
    /// <param name="before">output before the ciphertext</param>
    public GcmEncryption(AeadSealStream cipher, int tagSize, DrawnIv drawn, byte[] before)
    {
        _cipher = cipher;
        _tagSize = tagSize;
        _before = before;
        DrawnIv = drawn;
    }

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        GiveBefore(output);
        _cipher.Update(data, output.Take(data.Length));
        output.Advance(data.Length);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        GiveBefore(output);
        _cipher.Finish(output.Take(_tagSize));
        output.Advance(_tagSize);
        return Outcome.Ok;
    }

    public override void Dispose() => _cipher.Dispose();

    private void GiveBefore(IBufferWriter<byte> output)
    {
        output.Write(_before);
        _before = [];
    }
}
