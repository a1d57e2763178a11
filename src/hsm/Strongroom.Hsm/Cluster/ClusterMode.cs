namespace Strongroom.Hsm.Cluster;

/// <summary>Fixed at creation. FIPS allows only approved algorithms, but does not imply a validated module.</summary>
public enum ClusterMode
{
    Fips = 1,
    NonFips = 2,
}
