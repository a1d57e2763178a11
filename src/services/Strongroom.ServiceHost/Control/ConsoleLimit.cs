using Strongroom.Metrics;

namespace Strongroom.ServiceHost.Control;

/// <summary>The use of the console's limit on connections, as the console has last reported it. Thread-safe.</summary>
internal sealed class ConsoleLimit(TimeProvider time)
{
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(10);

    private volatile Report? _newest;

    /// <summary>Returns nothing if the console has stopped.</summary>
    public IEnumerable<LimitUse> Read() => _newest is { } report && time.GetElapsedTime(report.At) < ValidFor ? [report.Use] : [];

    // The name goes into the metrics, so it is not taken from the request.
    public void Update(LimitUse use) => _newest = new(use with { Name = "console-connections" }, time.GetTimestamp());

    private sealed record Report(LimitUse Use, long At);
}
