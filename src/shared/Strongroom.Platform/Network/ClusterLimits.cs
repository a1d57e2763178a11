namespace Strongroom.Files;

/// <summary>Limits that both the HSMs and their clients check.</summary>
public static class ClusterLimits
{
    /// <summary>The maximum number of HSMs in a cluster.</summary>
    public const int MaxHsms = 28;

    /// <summary>The maximum number of signatures on a quorum token.</summary>
    public const int MaxQuorumSignatures = 16;

    /// <summary>The maximum size of a trust anchor for mutual TLS, in bytes.</summary>
    public const int MaxTrustAnchorLength = 6980;

    /// <summary>The maximum number of objects in one page of a search.</summary>
    public const int MaxSearchPage = 4096;
}
