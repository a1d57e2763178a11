using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.HsmHost.Transport;

/// <summary>Decrypted frames of a connection, with their passwords, key values and plaintext. Removed bytes are cleared. An emptied buffer has no memory.</summary>
internal sealed class CleanBuffer : IBufferWriter<byte>, IDisposable
{
    private byte[] _block = [];

    // The longest recent batch. A block of this size saves copies. Only a much shorter batch lowers it, because lengths vary.
    private int _expectedLength;

    /// <summary>The upper limit for the expected length of the next batch, in bytes.</summary>
    public int MaxExpected { get; set; }

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Written => _block.AsMemory(0, Length);

    public void Advance(int count) => Length += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var length = Length; // Saved because Clear, which wipes the old block, resets Length.
        var needed = Length + Math.Max(sizeHint, 1);
        if (needed > _block.Length)
        {
            var larger = CleanBlocks.Rent(Math.Max(needed, _expectedLength));
            Written.CopyTo(larger);
            Clear();
            _block = larger;
            Length = length;
        }

        return _block.AsMemory(length);
    }

    /// <summary>Removes bytes from the start and wipes the freed space. An empty buffer gives up its block.</summary>
    public void RemoveFirst(int count)
    {
        if (count > 0)
        {
            // _expectedLength sizes the next block. It follows the peak length, until the content is much shorter.
            var isMuchShorter = Length < _expectedLength / 16;
            var estimate = isMuchShorter ? Length : Math.Max(Length, _expectedLength);
            _expectedLength = Math.Min(estimate, MaxExpected);
            Length -= count;
            _block.AsSpan(count, Length).CopyTo(_block);
            CryptographicOperations.ZeroMemory(_block.AsSpan(Length, count));
        }

        if (Length == 0 && _block.Length > 0)
        {
            CleanBlocks.Return(_block);
            _block = [];
        }
    }

    public void Clear() => RemoveFirst(Length);

    public void Dispose() => Clear();
}
