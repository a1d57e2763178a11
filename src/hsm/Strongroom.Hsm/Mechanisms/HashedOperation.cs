using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// An operation in parts for a mechanism that signs only a hash of its input. Only the hash is kept in memory, so the input can have any
/// length.
/// </summary>
/// <param name="key">This operation keeps a reference to it.</param>
internal sealed class HashedOperation(KeyMaterial key, DigestAlgorithm hash, HeldBackOperation.Work work) : Operation
{
    private readonly DigestStream _hash = new(hash);
    private KeyMaterial? _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        _hash.Update(data);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output)
    {
        Span<byte> digest = stackalloc byte[_hash.Algorithm.Size];
        _hash.Finish(digest);
        return work(_key!, digest, signature, output);
    }

    public override void Dispose()
    {
        _hash.Dispose();
        Interlocked.Exchange(ref _key, null)?.Release();
    }
}
