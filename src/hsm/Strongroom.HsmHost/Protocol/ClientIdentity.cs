using Strongroom.Hsm.Cluster;

namespace Strongroom.HsmHost.Protocol;

/// <param name="Anchor">The trust anchor under which the client's certificate is valid. Null if the client presented no valid certificate.</param>
/// <param name="IsHsm">Whether the client presented the cluster's own certificate, as other HSMs do.</param>
internal readonly record struct ClientIdentity(ClientTrustAnchor? Anchor, bool IsHsm);
