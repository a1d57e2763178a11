using System.Net;

namespace Strongroom.Client.Connections;

/// <summary>What this client knows about one HSM. Only <see cref="KnownHsms"/> sets the properties, under its lock.</summary>
internal sealed class KnownHsm(IPEndPoint endPoint)
{
    public HsmLocation Location { get; set; } = new(endPoint);

    public HsmConnections Connections { get; } = new();

    public HsmPace Pace { get; } = new();

    /// <summary>Its id. Empty until this HSM or the cluster's list has reported it.</summary>
    public string Id { get; set; } = "";

    public string Zone { get; set; } = "";

    /// <summary>Decides between equally good HSMs. The lowest rank wins.</summary>
    public int Rank { get; init; }

    /// <summary>Whether the client's options contain it.</summary>
    public bool IsConfigured { get; init; }

    public bool IsListed { get; set; }

    /// <summary>Whether it was lost and has not answered since.</summary>
    public bool IsDown { get; set; }

    public TimeSpan LostAt { get; set; }

    /// <summary>Until this time it is tried only if no other HSM answers.</summary>
    public TimeSpan LostUntil { get; set; }

    /// <summary>How many times it was lost in quick succession.</summary>
    public int Losses { get; set; }
}
