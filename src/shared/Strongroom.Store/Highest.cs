namespace Strongroom.Store;

/// <summary>A number that several threads raise.</summary>
internal static class Highest
{
    public static void Raise(ref long highest, long value)
    {
        var known = Volatile.Read(ref highest);
        while (known < value)
        {
            known = Interlocked.CompareExchange(ref highest, value, known);
        }
    }
}
