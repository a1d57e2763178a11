using System.Buffers;
using System.Collections.Concurrent;
using System.Numerics;
using System.Security.Cryptography;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// The buffers of connections for decrypted data: passwords, key values and plaintext. They are pinned, so that the garbage collector makes
/// no copies, and cleared when they are returned. Their sizes are powers of two from 4 KiB to 2 MiB, which is enough for the longest frame.
/// Some free blocks of each size are kept.
/// </summary>
internal sealed class CleanBlocks : MemoryPool<byte>
{
    /// <summary>The size of the smallest block in bytes.</summary>
    public const int MinSize = 1 << MinBits;

    private const int MinBits = 12;
    private const int MaxBits = 21;
    private const int KeptBytes = 8 << 20; // The maximum size of the free blocks, for each block size.

    // The free blocks of each size, and how many there are. They are counted separately, because counting a queue is slow.
    private static readonly ConcurrentQueue<byte[]>[] Free = [.. Enumerable.Range(MinBits, MaxBits - MinBits + 1).Select(_ => new ConcurrentQueue<byte[]>())];
    private static readonly int[] Kept = new int[Free.Length];

    private CleanBlocks() { }

    /// <summary>The only instance in the process.</summary>
    public static CleanBlocks Pool { get; } = new();

    public override int MaxBufferSize => 1 << MaxBits;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, MaxBufferSize);
        var bits = minBufferSize <= MinSize ? MinBits : BitOperations.Log2((uint)minBufferSize - 1) + 1;
        return new Block(bits);
    }

    protected override void Dispose(bool disposing) { }

    private sealed class Block : IMemoryOwner<byte>
    {
        private readonly int _bits;
        private byte[]? _bytes;

        public Block(int bits)
        {
            _bits = bits;
            if (Free[bits - MinBits].TryDequeue(out _bytes))
            {
                Interlocked.Decrement(ref Kept[bits - MinBits]);
            }
            else
            {
                _bytes = GC.AllocateUninitializedArray<byte>(1 << bits, pinned: true);
            }
        }

        public Memory<byte> Memory => _bytes ?? throw new ObjectDisposedException(nameof(Block));

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _bytes, null) is not { } bytes)
            {
                return;
            }

            CryptographicOperations.ZeroMemory(bytes);
            ref var kept = ref Kept[_bits - MinBits];
            if ((long)Interlocked.Increment(ref kept) << _bits <= KeptBytes)
            {
                Free[_bits - MinBits].Enqueue(bytes);
            }
            else
            {
                Interlocked.Decrement(ref kept);
            }
        }
    }
}
