using Strongroom.Hsm.Cluster;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The result of checking the client's certificate in the handshake. It is stored as a feature of the connection.</summary>
internal sealed class ClientIdentity
{
    /// <summary>The trust anchor under which the client's certificate is valid. Null if the client presented no valid certificate.</summary>
    public ClientTrustAnchor? Anchor { get; set; }

    /// <summary>Whether the client presented the cluster's own certificate, as other HSMs do.</summary>
    public bool IsHsm { get; set; }
}
