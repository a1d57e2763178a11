using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Clusters;

/// <summary>A cluster as <c>cluster describe</c> shows it.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="State">The state as in the CloudHSM v2 API: UNINITIALIZED, INITIALIZED, ACTIVE and so on.</param>
/// <param name="Mode">FIPS or NON_FIPS.</param>
/// <param name="Created">When it was created, UTC.</param>
/// <param name="Hsms">The cluster's HSMs.</param>
public sealed record ClusterDescription(string Cluster, string State, string Mode, DateTimeOffset Created, HsmDescription[] Hsms);
