using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Crypto;

/// <summary>A buffer for secrets. It is pinned to prevent copies, and cleared when it grows or is disposed.</summary>
public sealed class ClearedWriter : IBufferWriter<byte>, IDisposable
{
    private byte[] _bytes = [];
    private int _count;

    /// <summary>The written bytes. Valid until the next write or <see cref="Dispose"/>.</summary>
    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _count);

    public void Advance(int count) => _count += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_bytes);
        _bytes = [];
        _count = 0;
    }

    private void EnsureRoom(int room)
    {
        if (_bytes.Length - _count >= Math.Max(room, 1))
        {
            return;
        }

        var doubledSize = Math.Max(256, _bytes.Length * 2);
        var larger = GC.AllocateUninitializedArray<byte>(Math.Max(doubledSize, _count + room), pinned: true);
        Written.CopyTo(larger);
        CryptographicOperations.ZeroMemory(_bytes);
        _bytes = larger;
    }
}
