namespace Strongroom.Store.Heads;

/// <summary>The newest heads that this HSM has applied. With them it can check whether another HSM has seen the same ones.</summary>
internal sealed class RecentHeads
{
    // More than the number of commits that all HSMs together make between two comparisons.
    private const int Capacity = 65_536;

    // The index of a head is its sequence modulo the length. Written by the committer's thread, read by every thread. Guarded by _lock.
    private readonly (HeadPosition Position, HeadHash Hash)[] _heads = new (HeadPosition, HeadHash)[Capacity];
    private readonly Lock _lock = new();

    public void Add(HeadPosition position, HeadHash hash)
    {
        lock (_lock)
        {
            _heads[position.Sequence % Capacity] = (position, hash);
        }
    }

    /// <summary>Returns the head at a position, or null if this HSM has not seen it or no longer remembers it.</summary>
    public HeadHash? Find(HeadPosition position)
    {
        lock (_lock)
        {
            var (storedPosition, hash) = _heads[position.Sequence % Capacity];
            return storedPosition == position && position != default ? hash : null; // Unused slots contain the default.
        }
    }
}
