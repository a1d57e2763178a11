namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>An HSM on a machine of the pool.</summary>
/// <param name="Hsm">The HSM's id.</param>
/// <param name="Cluster">The cluster's id.</param>
public sealed record PoolHsm(string Hsm, string Cluster, string Host);
