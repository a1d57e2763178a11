using System.Globalization;

namespace Strongroom.HsmHost.Consistency;

/// <summary>Generates a test's random choices. The same seed gives the same choices.</summary>
internal sealed class Chance(int seed)
{
    private uint _state = ((uint)seed * 2654435761) | 1;

    /// <summary>The seed of a test, which it prints. STRONGROOM_SEED repeats the test's choices, though not the machine's timing.</summary>
    public static int DrawSeed()
    {
        var seed = Environment.GetEnvironmentVariable("STRONGROOM_SEED") is { } given
            ? int.Parse(given, CultureInfo.InvariantCulture)
            : Environment.TickCount & 0xFFFFFF;
        Console.WriteLine($"{TestContext.Current.TestMethod?.MethodName}: STRONGROOM_SEED={seed}");
        return seed;
    }

    /// <summary>0 to <paramref name="below"/> - 1, by Marsaglia's xorshift.</summary>
    public int Next(int below)
    {
        _state ^= _state << 13;
        _state ^= _state >> 17;
        _state ^= _state << 5;
        return (int)(_state % (uint)below);
    }
}
