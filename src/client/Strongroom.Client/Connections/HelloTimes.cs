namespace Strongroom.Client.Connections;

/// <summary>
/// Remembers how long HSMs recently took to answer a Hello on a new connection. On a busy machine all HSMs are slow, and changing to
/// another one would not help. So an HSM is considered lost only after several times the longest recent answer time. The PKCS#11 library
/// uses the same rule (sr_hello_timeout in native/pkcs11/cluster/connect.c).
/// </summary>
internal sealed class HelloTimes(TimeProvider clock)
{
    private const int PatienceFactor = 4;
    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(4);

    // Guards both fields.
    private readonly Lock _lock = new();
    private TimeSpan _slowest;
    private long _slowestAt = clock.GetTimestamp();

    /// <summary>Returns how long to wait for an HSM: the minimum, or longer if HSMs were slow recently.</summary>
    public TimeSpan GetTimeout(TimeSpan minimum)
    {
        lock (_lock)
        {
            var scaled = PatienceFactor * DecayedSlowest;
            var capped = scaled < MaxTimeout ? scaled : MaxTimeout;
            return capped > minimum ? capped : minimum;
        }
    }

    /// <summary>Records how long an HSM took to answer, measured from the start of the connection.</summary>
    public void Record(TimeSpan took)
    {
        lock (_lock)
        {
            if (took >= DecayedSlowest)
            {
                _slowest = took;
                _slowestAt = clock.GetTimestamp();
            }
        }
    }

    private TimeSpan DecayedSlowest => _slowest * Math.Pow(0.5, Math.Floor(clock.GetElapsedTime(_slowestAt) / HalfLife));
}
