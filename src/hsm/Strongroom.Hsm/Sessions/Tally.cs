using Strongroom.Metrics;

namespace Strongroom.Hsm.Sessions;

/// <summary>A counter with a limit, for all instances together.</summary>
internal sealed class Tally(int limit)
{
    private int _count;
    private ulong _refused;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Adds the amount. Returns false, and counts a refusal instead, if that would exceed the limit.</summary>
    public bool TryAdd(int amount = 1)
    {
        if (Interlocked.Add(ref _count, amount) <= limit)
        {
            return true;
        }

        Subtract(amount);
        Interlocked.Increment(ref _refused);
        return false;
    }

    public LimitUse Read(string name) => new(name, (ulong)Count, (ulong)limit, Evicted: 0, Volatile.Read(ref _refused));

    public void Subtract(int amount = 1) => Interlocked.Add(ref _count, -amount);
}
