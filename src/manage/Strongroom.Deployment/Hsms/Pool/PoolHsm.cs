namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>An HSM on a machine of the pool.</summary>
public sealed record PoolHsm(string Hsm, string Cluster, string Host);
