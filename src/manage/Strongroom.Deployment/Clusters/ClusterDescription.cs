using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Clusters;

/// <summary>A cluster as <c>cluster list</c> shows it.</summary>
/// <param name="Mode">FIPS or NON_FIPS.</param>
/// <param name="Created">When it was created, UTC.</param>
public sealed record ClusterDescription(string Cluster, CloudHsmState State, string Mode, DateTimeOffset Created, HsmDescription[] Hsms);
