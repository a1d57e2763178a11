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
    public const int Smallest = 1 << SmallestBits;

    private const int SmallestBits = 12;
    private const int LargestBits = 21;
    private const int KeptBytes = 8 << 20; // The maximum size of the free blocks, for each block size.

    // The free blocks of each size, and how many there are. They are counted separately, because counting a queue is slow.
    private static readonly ConcurrentQueue<byte[]>[] Free =
    [
        .. Enumerable.Range(SmallestBits, LargestBits - SmallestBits + 1).Select(_ => new ConcurrentQueue<byte[]>()),
    ];
    private static readonly int[] Kept = new int[Free.Length];

    private CleanBlocks() { }

    /// <summary>The only instance in the process.</summary>
    public static CleanBlocks Pool { get; } = new();

    public override int MaxBufferSize => 1 << LargestBits;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, MaxBufferSize);
        var bits = minBufferSize <= Smallest ? SmallestBits : BitOperations.Log2((uint)minBufferSize - 1) + 1;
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
            if (Free[bits - SmallestBits].TryDequeue(out _bytes))
            {
                Interlocked.Decrement(ref Kept[bits - SmallestBits]);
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
            ref var kept = ref Kept[_bits - SmallestBits];
            if ((long)Interlocked.Increment(ref kept) << _bits <= KeptBytes)
            {
                Free[_bits - SmallestBits].Enqueue(bytes);
            }
            else
            {
                Interlocked.Decrement(ref kept);
            }
        }
    }
}
