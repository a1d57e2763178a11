using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Wire;

/// <summary>
/// Collects frames before they are sent. Wipe them afterwards, because a request may contain a password and a reply may contain plaintext.
/// The memory is pinned, so that the garbage collector makes no copies.
/// </summary>
public sealed class FrameBuffer : IBufferWriter<byte>
{
    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(1024, pinned: true);
    private int _count;

    /// <summary>The bytes written since the last <see cref="Wipe"/>.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _count);

    public void Advance(int count) => _count += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureRoom(sizeHint);
        return _bytes.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Overwrites the written bytes with zeros and empties the buffer.</summary>
    public void Wipe()
    {
        CryptographicOperations.ZeroMemory(_bytes.AsSpan(0, _count));
        _count = 0;
    }

    private void EnsureRoom(int room)
    {
        if (_bytes.Length - _count >= Math.Max(room, 1))
        {
            return;
        }

        var larger = GC.AllocateUninitializedArray<byte>(Math.Max(_bytes.Length * 2, _count + room), pinned: true);
        _bytes.AsSpan(0, _count).CopyTo(larger);
        CryptographicOperations.ZeroMemory(_bytes);
        _bytes = larger;
    }
}
