using Strongroom.Metrics;

namespace Strongroom.HsmHost.Connections;

/// <summary>The counters of one limit. <see cref="Admission"/> writes them under its lock, and any thread can read them.</summary>
internal sealed class LimitCounters(string name, int max)
{
    private ulong _evicted;
    private ulong _refused;

    public string Name => name;

    public int Max => max;

    public int Used { get; set; }

    /// <summary>Counts a connection that arrived at the limit: it either evicted another one or was refused.</summary>
    public void Count(bool isEvicted) => Interlocked.Increment(ref isEvicted ? ref _evicted : ref _refused);

    public LimitUse Read() => LimitUse.Of(name, (Used, max, Interlocked.Read(ref _evicted), Interlocked.Read(ref _refused)));
}
