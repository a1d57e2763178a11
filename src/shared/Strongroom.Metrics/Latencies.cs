using System.Diagnostics;

namespace Strongroom.Metrics;

/// <summary>Counts durations in buckets, without a lock.</summary>
public sealed class Latencies(Buckets buckets)
{
    private readonly long[] _counts = new long[buckets.Ticks.Length + 1];
    private long _sum;

    /// <summary>Counts an operation that ends now.</summary>
    /// <param name="began">When the operation started, from <see cref="Stopwatch.GetTimestamp"/>.</param>
    public void Observe(long began)
    {
        var elapsed = Stopwatch.GetTimestamp() - began;
        var ticks = buckets.Ticks;
        var bucket = 0;
        while (bucket < ticks.Length && elapsed > ticks[bucket])
        {
            bucket++;
        }

        Interlocked.Increment(ref _counts[bucket]);
        Interlocked.Add(ref _sum, elapsed);
    }

    public Histogram Read(string name, string labels)
    {
        ulong[] counts = [.. Enumerable.Range(0, _counts.Length).Select(i => (ulong)Interlocked.Read(ref _counts[i]))];
        return new(name, labels, buckets.Seconds, counts, (double)Interlocked.Read(ref _sum) / Stopwatch.Frequency);
    }
}
