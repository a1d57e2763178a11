using System.Numerics;

namespace Strongroom.Crypto;

/// <summary>
/// The locked memory that contains all key bytes. It is never swapped, not part of core dumps, not inherited by child processes, and
/// between two guard pages. A block is zeroed when it is freed.
/// This is a buddy allocator: block sizes are powers of two from 32 bytes. Free neighbours are merged, so that the memory does not get
/// fragmented when 20,000 keys come and go.
/// </summary>
public static unsafe partial class SecretArena
{
    /// <summary>4 MiB, half of the 8 MiB that a process without privileges may lock.</summary>
    public const int Size = 4 << 20;

    private const int Memlock = 8; // RLIMIT_MEMLOCK, getrlimit(2).
    private const int MinSize = 32;
    private const int Orders = 18; // 32 bytes … 4 MiB
    private const int Next = 0; // indexes of the two pointers at the start of a free block
    private const int Previous = 1;
    private const byte Interior = 0xFF;
    private const byte FreeFlag = 0x80;

    private static readonly Lock Gate = new(); // guards all fields below; held only for a few dozen instructions
    private static readonly byte* Base = MapAndLock();

    // One byte for every 32 bytes: the order of the block that starts there, and whether it is free.
    private static readonly byte[] BlockStates = InitialState();
    private static readonly nint[] FreeLists = InitialFreeLists(); // for each order, the first free block; the list continues inside the free blocks
    private static int _used;

    /// <summary>Number of bytes in use, counted in whole blocks.</summary>
    public static int Used => Volatile.Read(ref _used);

    /// <summary>Allocates and locks the memory now instead of at the first use.</summary>
    /// <exception cref="CryptoException">The memory can't be locked. The message contains the value of RLIMIT_MEMLOCK.</exception>
    public static void Initialize()
    {
        try
        {
            if (Base is null) // Reading the field runs the type initializer, which maps the memory.
            {
                throw new CryptoException("The secret arena was not mapped.");
            }
        }
        catch (TypeInitializationException failure) when (failure.InnerException is CryptoException cause)
        {
            throw new CryptoException(cause.Message);
        }
    }

    internal static byte* Allocate(int length)
    {
        Initialize();
        var order = OrderOf(length); // A block of order n has MinSize << n bytes.
        lock (Gate)
        {
            var freeOrder = order;
            while (freeOrder < Orders && FreeLists[freeOrder] == 0)
            {
                freeOrder++;
            }

            if (freeOrder >= Orders)
            {
                throw new SecretArenaFullException(length, _used);
            }

            var block = (byte*)FreeLists[freeOrder];
            RemoveFromFreeList(block, freeOrder);
            while (freeOrder > order) // Halve the block until it fits. Each upper half stays free.
            {
                freeOrder--;
                AddToFreeList(block + (MinSize << freeOrder), freeOrder);
            }

            BlockStates[IndexOf(block)] = (byte)order;
            _used += MinSize << order;
            return block;
        }
    }

    internal static void Free(byte* block, int length)
    {
        NativeMemory.Clear(block, (nuint)length);
        lock (Gate)
        {
            var order = (int)BlockStates[IndexOf(block)];
            _used -= MinSize << order;
            // A block's buddy is the other half of the next larger block. Merge the two as long as the buddy is free.
            while (order < Orders - 1)
            {
                var buddy = Base + ((block - Base) ^ (MinSize << order));
                if (BlockStates[IndexOf(buddy)] != (byte)(order | FreeFlag))
                {
                    break;
                }

                RemoveFromFreeList(buddy, order);
                BlockStates[IndexOf(buddy)] = Interior;
                BlockStates[IndexOf(block)] = Interior;
                block = buddy < block ? buddy : block;
                order++;
            }

            AddToFreeList(block, order);
        }
    }

    // Returns the smallest order whose blocks (MinSize << order bytes) have room for this length.
    private static int OrderOf(int length) => length <= MinSize ? 0 : BitOperations.Log2((uint)(length - 1)) + 1 - BitOperations.Log2(MinSize);

    private static int IndexOf(byte* block) => (int)((block - Base) / MinSize);

    // A free block starts with pointers to the next and the previous free block. The rest of it is zero. These 16 bytes are cleared when
    // the block is allocated.
    private static void AddToFreeList(byte* block, int order)
    {
        var links = (nint*)block;
        links[Next] = FreeLists[order];
        links[Previous] = 0;
        if (links[Next] != 0)
        {
            ((nint*)links[Next])[Previous] = (nint)block;
        }

        FreeLists[order] = (nint)block;
        BlockStates[IndexOf(block)] = (byte)(order | FreeFlag);
    }

    private static void RemoveFromFreeList(byte* block, int order)
    {
        var links = (nint*)block;
        if (links[Next] != 0)
        {
            ((nint*)links[Next])[Previous] = links[Previous];
        }

        if (links[Previous] != 0)
        {
            ((nint*)links[Previous])[Next] = links[Next];
        }
        else
        {
            FreeLists[order] = links[Next];
        }

        links[Next] = 0;
        links[Previous] = 0;
    }

    private static byte[] InitialState()
    {
        var state = new byte[Size / MinSize];
        Array.Fill(state, Interior);
        state[0] = (Orders - 1) | FreeFlag; // The whole arena is one free block of the highest order.
        return state;
    }

    private static nint[] InitialFreeLists()
    {
        var lists = new nint[Orders];
        lists[Orders - 1] = (nint)Base;
        return lists;
    }

    private static byte* MapAndLock()
    {
        const int ProtectNone = 0;
        const int ProtectReadWrite = 3;
        const int PrivateAnonymous = 0x22;
        const int DontFork = 10;
        const int DontDump = 16;
        var guardPage = Environment.SystemPageSize; // 4, 16 or 64 KiB on ARM
        var withGuardPages = mmap(null, (nuint)(Size + 2 * guardPage), ProtectNone, PrivateAnonymous, -1, 0);
        if ((nint)withGuardPages == -1)
        {
            throw new CryptoException($"The secret arena could not be mapped: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var arena = withGuardPages + guardPage;
        if (mprotect(arena, Size, ProtectReadWrite) != 0 || madvise(arena, Size, DontDump) != 0 || madvise(arena, Size, DontFork) != 0)
        {
            throw new CryptoException($"The secret arena could not be protected: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        RaiseLockLimit();
        if (mlock(arena, Size) != 0 && !MemoryLock.IsOptional)
        {
            throw new CryptoException(
                $"The secret arena ({Size >> 20} MiB) could not be locked into memory: {Marshal.GetLastPInvokeErrorMessage()}. {DescribeLockLimit()}"
            );
        }

        return arena;
    }

    // Raises the soft limit to the hard limit. This needs no privilege.
    private static void RaiseLockLimit()
    {
        var limit = stackalloc ulong[2];
        if (getrlimit(Memlock, limit) == 0)
        {
            limit[0] = limit[1]; // soft = hard
            _ = setrlimit(Memlock, limit);
        }
    }

    private static string DescribeLockLimit()
    {
        var limit = stackalloc ulong[2];
        if (getrlimit(Memlock, limit) != 0)
        {
            return "RLIMIT_MEMLOCK could not be read.";
        }

        var softLimit = limit[0] == ulong.MaxValue ? "unlimited" : $"{limit[0] >> 10} KiB";
        return $"RLIMIT_MEMLOCK is {softLimit}; it must be at least {Size >> 10} KiB (ulimit -l, LimitMEMLOCK= of a service, or --ulimit memlock= of a container).";
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial byte* mmap(void* address, nuint length, int protection, int flags, int descriptor, nint offset);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mprotect(byte* address, nuint length, int protection);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int madvise(byte* address, nuint length, int advice);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mlock(byte* address, nuint length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int getrlimit(int resource, ulong* limit);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setrlimit(int resource, ulong* limit);
}
