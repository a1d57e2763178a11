using System.Diagnostics;

namespace Strongroom.Client.Connections;

/// <summary>Proves a login to any HSM of the cluster without the password.</summary>
internal sealed class LoginTicket(byte[] bytes, TimeSpan renewWithin, SeenPosition seen)
{
    private readonly long _received = Stopwatch.GetTimestamp();
    private readonly ulong _epoch = seen.Epoch;

    public byte[] Bytes { get; } = bytes;

    /// <summary>
    /// Whether it is time to request a new ticket, which contains the user's newest credentials. The old ticket does not expire, but the
    /// removal of a lost HSM ends all tickets of earlier epochs.
    /// </summary>
    public bool IsDueForRenewal => seen.Epoch > _epoch || Stopwatch.GetElapsedTime(_received) > renewWithin / 2;
}
