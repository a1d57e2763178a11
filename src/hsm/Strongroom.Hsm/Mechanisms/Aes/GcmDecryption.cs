using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Aes;

// AES-GCM decryption in parts. No plaintext is returned before the tag is verified (SP 800-38D 7.2), so input of up to 1 MiB is buffered.
// Longer input must be sent twice. The first pass verifies the tag, and stores only a digest of each piece. In the second pass the caller
// sends the input again, and gets the plaintext of each piece that still has the same digest. So the input can have any length, and an
// operation needs only 32 bytes of memory for each piece.
internal sealed class GcmDecryption : Operation
{
    private const int MaxLength = 1 << 20;

    private readonly HeldBackOperation.Work _whole;
    private readonly byte[]? _iv;
    private readonly byte[] _associated;
    private readonly int _tagSize;
    private readonly ArrayBufferWriter<byte> _held = new();
    private SecretKey? _key;
    private GcmPass? _pass;

    /// <param name="key">this operation keeps a reference to it</param>
    /// <param name="iv">null if it is at the beginning of the ciphertext</param>
    /// <param name="tagSize">bytes</param>
    /// <param name="whole">decrypts input that was short enough to be buffered completely</param>
    public GcmDecryption(SecretKey key, ReadOnlyMemory<byte>? iv, ReadOnlyMemory<byte> associated, int tagSize, HeldBackOperation.Work whole)
    {
        _whole = whole;
        _iv = iv?.ToArray(); // the parameter is in the request's memory, which is freed before the operation ends
        _associated = associated.ToArray();
        _tagSize = tagSize;
        _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));
    }

    public override bool GoesOn => _pass is { IsSecond: true, IsOver: false };

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if (_pass is null && data.Length <= MaxLength - _held.WrittenCount)
        {
            _held.Write(data);
            return Outcome.Ok;
        }

        if (_pass is null)
        {
            _pass = new GcmPass(_key!.Value, _iv, _associated, _tagSize, first: null);
            _pass.Take(_held.WrittenSpan, output);
            _held.Clear();
        }

        return _pass.Take(data, output) ? Outcome.Ok : MechanismRefusals.DecryptionFailed;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        if (_pass is null)
        {
            return _whole(_key!, _held.WrittenSpan, signature, output);
        }

        if (!_pass.Finish(output))
        {
            return MechanismRefusals.DecryptionFailed;
        }

        if (!_pass.IsSecond)
        {
            var first = _pass;
            _pass = new GcmPass(_key!.Value, _iv, _associated, _tagSize, first);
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
