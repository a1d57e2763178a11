using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Connections;

/// <summary>The counters of the data listener. The module has its own counters.</summary>
internal sealed class ListenerCounters(ConnectionLimits limits)
{
    private long _connections;
    private ulong _accepted;
    private ulong _moved;
    private ulong _failedHandshakes;
    private ulong _malformed;
    private ulong _requests;
    private ulong _refused;

    public long Connections => Interlocked.Read(ref _connections);

    /// <summary>Counts all connections, including those in a handshake.</summary>
    public LimitCounters ConnectionLimit { get; } = new("connections", limits.Connections);

    public LimitCounters HandshakeLimit { get; } = new("handshakes", limits.Handshakes);

    public OpenConnections MetricsConnections { get; } = new(limits.MetricsConnections);

    public void CountOpened()
    {
        Interlocked.Increment(ref _connections);
        Interlocked.Increment(ref _accepted);
    }

    public void CountClosed() => Interlocked.Decrement(ref _connections);

    public void CountMoved() => Interlocked.Increment(ref _moved);

    public void CountFailedHandshake() => Interlocked.Increment(ref _failedHandshakes);

    public void CountMalformed() => Interlocked.Increment(ref _malformed);

    public void CountRequests(ulong requests) => Interlocked.Add(ref _requests, requests);

    public void CountRefusal() => Interlocked.Increment(ref _refused);

    public IEnumerable<Counter> Read() =>
        [
            new("strongroom_connections", (ulong)Math.Max(0, Connections), IsGauge: true),
            new("strongroom_connections_accepted_total", Volatile.Read(ref _accepted)),
            new("strongroom_connections_moved_total", Volatile.Read(ref _moved)),
            new("strongroom_connections_turned_away_total", ConnectionLimit.Read().Refused + HandshakeLimit.Read().Refused),
            new("strongroom_handshakes_failed_total", Volatile.Read(ref _failedHandshakes)),
            new("strongroom_malformed_frames_total", Volatile.Read(ref _malformed)),
            new("strongroom_requests_total", Volatile.Read(ref _requests)),
            new("strongroom_refusals_total", Volatile.Read(ref _refused)),
            .. ReadLimits().SelectMany(limit => limit.ToCounters()),
        ];

    public LimitUse[] ReadLimits() => [ConnectionLimit.Read(), HandshakeLimit.Read(), LimitUse.Of("metrics-connections", MetricsConnections.Read())];
}
