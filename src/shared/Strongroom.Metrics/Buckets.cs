using System.Diagnostics;

namespace Strongroom.Metrics;

/// <summary>Upper bounds of a histogram's buckets.</summary>
public sealed class Buckets
{
    private Buckets(params double[] seconds)
    {
        Seconds = seconds;
        Ticks = [.. seconds.Select(bound => (long)(bound * Stopwatch.Frequency))];
    }

    /// <summary>For operations with keys inside an HSM, such as signing.</summary>
    public static Buckets OfOperations { get; } = new(0.00001, 0.000025, 0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 1);

    /// <summary>For calls that clients make over the network. AWS KMS waits 0.25 s for an external key store proxy.</summary>
    public static Buckets OfCalls { get; } = new(0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10);

    /// <summary>The bounds in seconds, in ascending order.</summary>
    public IReadOnlyList<double> Seconds { get; }

    // The same bounds in ticks of Stopwatch.
    internal long[] Ticks { get; }
}
