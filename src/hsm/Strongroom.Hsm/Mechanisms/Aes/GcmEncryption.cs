using System.Buffers;

namespace Strongroom.Hsm.Mechanisms.Aes;

// AES-GCM encryption in parts, for input of any length. The ciphertext of each part is returned at once.
/// <param name="cipher">Already started.</param>
/// <param name="tagSize">In bytes.</param>
/// <param name="drawn">The generated IV that is returned together with the ciphertext, if any.</param>
/// <param name="prefix">Bytes to write once, before the ciphertext.</param>
internal sealed class GcmEncryption(AeadSealStream cipher, int tagSize, DrawnIv drawn, byte[] prefix) : Operation(drawn)
{
    private byte[] _prefix = prefix;

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        WritePrefix(output);
        cipher.Update(data, output.GetExactSpan(data.Length));
        output.Advance(data.Length);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        WritePrefix(output);
        cipher.Finish(output.GetExactSpan(tagSize));
        output.Advance(tagSize);
        return Outcome.Ok;
    }

    public override void Dispose() => cipher.Dispose();

    private void WritePrefix(IBufferWriter<byte> output)
    {
        output.Write(_prefix);
        _prefix = [];
    }
}
