namespace Strongroom.Client.Connections;

/// <summary>Estimates how long a call takes at one HSM. Threads update it without a lock, because a lost sample does no harm.</summary>
internal sealed class HsmPace
{
    // Older measurements are ignored. Otherwise an HSM that was slow once would never get a call again.
    private const long ValidMilliseconds = 10_000;

    private const int Smoothing = 8;

    // In milliseconds: the shortest round trip, and the smoothed time that each call in flight adds to it.
    private volatile float _roundTrip;
    private volatile float _serviceTime;

    // From Environment.TickCount64.
    private long _validUntil;

    public bool IsKnown => Environment.TickCount64 < Volatile.Read(ref _validUntil);

    public double EstimateMilliseconds(int inFlight) => _roundTrip + (inFlight * _serviceTime);

    /// <summary>Updates the estimate with the time from sending one request to its reply.</summary>
    /// <param name="inFlight">The number of calls at this HSM when it was sent, including itself.</param>
    public void Record(TimeSpan took, int inFlight)
    {
        var milliseconds = (float)took.TotalMilliseconds;
        var isKnown = IsKnown;
        _roundTrip = isKnown ? Math.Min(_roundTrip, milliseconds) : milliseconds;

        if (isKnown)
        {
            var measuredService = (milliseconds - _roundTrip) / inFlight;
            _serviceTime += (measuredService - _serviceTime) / Smoothing;
        }
        else
        {
            // One sample can't separate network delay from work. Count it all as work, so that calls don't pile up.
            _serviceTime = milliseconds / inFlight;
        }

        Volatile.Write(ref _validUntil, Environment.TickCount64 + ValidMilliseconds);
    }
}
