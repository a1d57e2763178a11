namespace Strongroom.Trail;

/// <summary>Space that is reserved in the trail for the event of one call. Dispose it when the call has ended.</summary>
public sealed class TrailPlace(TrailLog log, long bytes) : IDisposable
{
    /// <summary>Appends the call's event, within the <see cref="EventLimits"/>.</summary>
    /// <exception cref="IOException">The disk has failed meanwhile.</exception>
    public void Append(ReadOnlySpan<byte> json)
    {
        var limited = log.Limits.Apply(json);
        if (!limited.IsEmpty)
        {
            log.AppendReserved(this, limited);
        }
    }

    public void Dispose() => log.Release(this);

    /// <summary>Ends the reservation, and returns the bytes that were still reserved. Needs the log's lock.</summary>
    internal long EndReservation() => Interlocked.Exchange(ref bytes, 0);
}
