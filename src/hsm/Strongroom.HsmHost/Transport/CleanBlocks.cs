using System.Numerics;

namespace Strongroom.HsmHost.Transport;

/// <summary>The memory of <see cref="CleanBuffer"/>, pinned so that the garbage collector makes no copies.</summary>
/// <remarks>Sizes are powers of two from 4 KiB to 2 MiB, which is enough for the longest frame.</remarks>
internal static class CleanBlocks
{
    private const int MinBits = 12;
    private const int MaxBits = 21;
    private const int SizeCount = MaxBits - MinBits + 1;
    private const int MaxPooledBytes = 8 << 20; // The maximum size of the free blocks, for each block size.

    private static readonly int CoreGroups = Math.Min(Environment.ProcessorCount, 4);

    // Stacks for each group of cores, because the block that a core used last is still in its cache. Each stack is its own lock.
    private static readonly Stack<byte[]>[] FreeBlocks = [.. Enumerable.Range(0, CoreGroups * SizeCount).Select(_ => new Stack<byte[]>())];

    public static byte[] Rent(int size)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, 1 << MaxBits);
        var bits = Math.Max(MinBits, BitOperations.Log2((uint)size - 1) + 1); // Rounds up to a power of two.
        var free = FreeBlocksOf(bits);
        lock (free)
        {
            if (free.TryPop(out var block))
            {
                return block;
            }
        }

        return GC.AllocateUninitializedArray<byte>(1 << bits, pinned: true);
    }

    /// <summary>Returns a block to the pool. The caller must have cleared what it wrote.</summary>
    public static void Return(byte[] block)
    {
        var free = FreeBlocksOf(BitOperations.Log2((uint)block.Length));
        lock (free)
        {
            if (free.Count * block.Length < MaxPooledBytes / CoreGroups)
            {
                free.Push(block);
            }
        }
    }

    private static Stack<byte[]> FreeBlocksOf(int bits)
    {
        var coreGroup = Thread.GetCurrentProcessorId() % CoreGroups;
        return FreeBlocks[(coreGroup * SizeCount) + bits - MinBits];
    }
}
