namespace Strongroom.Hsm.Cluster;

/// <summary>
/// Fixed when the cluster is created. FIPS means that only approved algorithms are allowed. It does not mean that a validated module is
/// loaded.
/// </summary>
public enum ClusterMode
{
    Fips = 1,
    NonFips = 2,
}
