namespace Strongroom.Hsm.Cluster;

/// <summary>Information about the cluster that is available without a login.</summary>
/// <param name="Active">Whether the first admin has set its password.</param>
/// <param name="Mode">The cluster's mode, which can't be changed.</param>
/// <param name="FipsProvider">Whether a FIPS provider is loaded and its self-test ran.</param>
public sealed record ClusterInfo(string Cluster, string Hsm, bool Active, ClusterMode Mode, bool FipsProvider);
