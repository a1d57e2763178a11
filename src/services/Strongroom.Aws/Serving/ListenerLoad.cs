using Strongroom.Aws.Requests;
using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.Aws.Serving;

/// <summary>The connections of one listener, and the number of its failed TLS handshakes.</summary>
public sealed class ListenerLoad
{
    public const string FailedHandshakesMetric = "strongroom_handshakes_failed_total";

    private ulong _failedHandshakes;

    /// <param name="name">The listener's name in the metrics and in the log.</param>
    public ListenerLoad(string name, int max = RequestLimits.Connections, int maxFromOneAddress = int.MaxValue)
    {
        Name = name;

        // Leaves a third of the file descriptors free, so that the process can still open logs and reach the HSMs.
        Max = Math.Min(max, OpenFiles.Max / 3 * 2);
        Connections = new(Max, maxFromOneAddress);
    }

    public string Name { get; }

    public int Max { get; }

    public OpenConnections Connections { get; }

    /// <summary>The limit on unfinished handshakes. Null if they count as connections.</summary>
    public OpenConnections? Handshakes { get; init; }

    public IEnumerable<LimitUse> ReadLimits()
    {
        var connections = LimitUse.Of($"{Name}-connections", Connections.Read());
        return Handshakes is null ? [connections] : [connections, LimitUse.Of($"{Name}-handshakes", Handshakes.Read())];
    }

    public IEnumerable<Counter> Read() =>
        [
            .. ReadLimits().SelectMany(limit => limit.ToCounters()),
            new($"{FailedHandshakesMetric}{{server=\"{Name}\"}}", Interlocked.Read(ref _failedHandshakes)),
        ];

    public void CountFailedHandshake() => Interlocked.Increment(ref _failedHandshakes);
}
