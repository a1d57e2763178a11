namespace Strongroom.Deployment.Clusters;

/// <summary>A cluster that was just created.</summary>
/// <param name="ActivationCode">The code that sets the first admin's password. It is shown only this once.</param>
public sealed record CreatedCluster(string Cluster, string Hsm, string ActivationCode);
