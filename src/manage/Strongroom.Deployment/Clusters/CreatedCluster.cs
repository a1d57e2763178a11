namespace Strongroom.Deployment.Clusters;

/// <summary>A cluster that was just created.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Hsm">The id of its first HSM.</param>
/// <param name="ActivationCode">The code that sets the first admin's password. It is shown only this once.</param>
public sealed record CreatedCluster(string Cluster, string Hsm, string ActivationCode);
