using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

// An operation in parts for a mechanism that signs only a hash of its input. Only the hash is kept in memory, so the input can have any
// length.
internal sealed class HashedOperation : Operation
{
    private readonly HeldBackOperation.Work _work;
    private readonly DigestStream _hash;
    private KeyMaterial? _key;

    /// <param name="key">this operation keeps a reference to it</param>
    /// <param name="hash">the hash function for the input</param>
    /// <param name="work">processes the hash</param>
    public HashedOperation(KeyMaterial key, DigestAlgorithm hash, HeldBackOperation.Work work)
    {
        _work = work;
        _hash = new DigestStream(hash);
        _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));
    }

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        _hash.Update(data);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        Span<byte> digest = stackalloc byte[_hash.Algorithm.Size];
        _hash.Finish(digest);
        return _work(_key!, digest, signature, output);
    }

    public override void Dispose()
    {
        _hash.Dispose();
        Interlocked.Exchange(ref _key, null)?.Release();
    }
}
