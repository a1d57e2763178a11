using System.Diagnostics;

namespace Strongroom.Client.Connections;

/// <summary>Proves a login to any HSM of the cluster without the password.</summary>
internal sealed class LoginTicket(byte[] bytes, TimeSpan renewWithin)
{
    private readonly long _received = Stopwatch.GetTimestamp();

    public byte[] Bytes { get; } = bytes;

    /// <summary>Whether it is time to request a new ticket, which contains the user's newest credentials. The old ticket does not expire.</summary>
    public bool IsAging => Stopwatch.GetElapsedTime(_received) > renewWithin / 2;
}
