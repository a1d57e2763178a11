using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

// AES-GCM decryption in parts. No plaintext is returned before the tag is verified (SP 800-38D 7.2), so input of up to 1 MiB is buffered.
// Longer input must be sent twice. The first pass verifies the tag, and stores only a digest of each piece. In the second pass the caller
// sends the input again, and gets the plaintext of each piece that still has the same digest. So the input can have any length, and an
// operation needs only 32 bytes of memory for each piece.
/// <param name="key">This operation keeps a reference to it.</param>
/// <param name="iv">Null if it is at the beginning of the ciphertext.</param>
/// <param name="tagSize">In bytes.</param>
/// <param name="whole">Decrypts input that was short enough to be buffered completely.</param>
internal sealed class GcmDecryption(SecretKey key, ReadOnlyMemory<byte>? iv, ReadOnlyMemory<byte> associated, int tagSize, HeldBackOperation.Work whole)
    : Operation
{
    private const int MaxBufferedLength = 1 << 20;

    // The parameter is in the request's memory, which is freed before the operation ends.
    private readonly byte[]? _iv = iv?.ToArray();
    private readonly byte[] _associated = associated.ToArray();
    private readonly ArrayBufferWriter<byte> _held = new();
    private SecretKey? _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));
    private GcmPass? _pass;

    public override bool NeedsSecondPass => _pass is { IsSecond: true, IsFinished: false };

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if (_pass is null && data.Length <= MaxBufferedLength - _held.WrittenCount)
        {
            _held.Write(data);
            return Outcome.Ok;
        }

        if (_pass is null)
        {
            // The input is too long to buffer, so it needs two passes. The first pass only checks the tag.
            _pass = new GcmPass(_key!.Value, _iv, _associated, tagSize, first: null);
            _pass.TryAddInput(_held.WrittenSpan, output); // can't fail in the first pass
            _held.Clear();
        }

        return _pass.TryAddInput(data, output) ? Outcome.Ok : MechanismRefusals.DecryptionFailed;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        if (_pass is null)
        {
            return whole(_key!, _held.WrittenSpan, signature, output); // all input is buffered, so one pass is enough
        }

        if (!_pass.TryFinish(output))
        {
            return MechanismRefusals.DecryptionFailed;
        }

        if (!_pass.IsSecond) // the tag is valid, so the caller now sends the input again to get the plaintext
        {
            var first = _pass;
            _pass = new GcmPass(_key!.Value, _iv, _associated, tagSize, first);
            first.Dispose();
        }

        return Outcome.Ok;
    }

    public override void Dispose()
    {
        _held.Clear();
        _pass?.Dispose();
        Interlocked.Exchange(ref _key, null)?.Release();
    }
}
