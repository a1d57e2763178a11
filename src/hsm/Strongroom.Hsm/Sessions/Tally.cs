namespace Strongroom.Hsm.Sessions;

/// <summary>A counter with a limit, for all instances together.</summary>
internal sealed class Tally(int limit)
{
    private int _count;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Increases the counter by one.</summary>
    /// <returns>False if the limit is reached. Then the counter does not change.</returns>
    public bool TryAdd()
    {
        if (Interlocked.Increment(ref _count) <= limit)
        {
            return true;
        }

        Interlocked.Decrement(ref _count);
        return false;
    }

    public void Subtract() => Interlocked.Decrement(ref _count);
}
