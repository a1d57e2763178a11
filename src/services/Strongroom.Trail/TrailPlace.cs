namespace Strongroom.Trail;

/// <summary>Space that is reserved in the trail for the event of one call. Dispose it when the call has ended.</summary>
public sealed class TrailPlace(TrailLog log, long bytes) : IDisposable
{
    private long _bytes = bytes;

    /// <summary>Appends the call's event, within the <see cref="EventLimits"/>.</summary>
    /// <exception cref="IOException">The disk has failed meanwhile.</exception>
    public void Append(ReadOnlySpan<byte> json)
    {
        var limited = log.Limits.Apply(json);
        if (!limited.IsEmpty)
        {
            log.Keep(this, limited);
        }
    }

    public void Dispose() => log.GiveUp(this);

    /// <summary>Ends the reservation. Only called under the log's lock.</summary>
    /// <returns>The number of bytes that were still reserved.</returns>
    internal long Take()
    {
        var left = _bytes;
        _bytes = 0;
        return left;
    }
}
