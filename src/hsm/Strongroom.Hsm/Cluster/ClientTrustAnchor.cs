namespace Strongroom.Hsm.Cluster;

/// <summary>A CA whose client certificates the cluster accepts.</summary>
/// <param name="Reference">Its number in the cluster, from 1.</param>
/// <param name="Certificates">PEM; issuing CA first, root last.</param>
public sealed record ClientTrustAnchor(int Reference, string Certificates);
