using System.Net;

namespace Strongroom.Client.Connections;

/// <summary>What this client knows about one HSM. All changes are made under the lock of <see cref="KnownHsms"/>.</summary>
internal sealed class KnownHsm(IPEndPoint endPoint)
{
    public IPEndPoint EndPoint { get; internal set; } = endPoint;

    /// <summary>Its id. Empty until this HSM or the cluster's list has reported it.</summary>
    public string Id { get; internal set; } = "";

    public string Zone { get; internal set; } = "";

    /// <summary>Whether the client's options contain it.</summary>
    public bool IsConfigured { get; internal set; }

    /// <summary>Whether the cluster's list contains it.</summary>
    public bool IsListed { get; internal set; }

    /// <summary>Whether it was home when the last connection was opened.</summary>
    public bool IsUsed { get; internal set; }

    /// <summary>Whether it is a former home. It may still have this instance's sessions and login.</summary>
    public bool WasUsed { get; internal set; }

    /// <summary>Until this time it is tried only if no other HSM answers.</summary>
    public TimeSpan LostUntil { get; internal set; }

    /// <summary>How many times in a row it was lost.</summary>
    public int Losses { get; internal set; }
}
