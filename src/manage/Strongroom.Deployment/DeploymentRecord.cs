namespace Strongroom.Deployment;

/// <summary>The content of strongroom.json: the clusters of DIR, and the HSMs that <c>up</c> runs.</summary>
public sealed record DeploymentRecord(int Format, DeployedCluster[] Clusters, HsmRecord[] Hsms)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    public static DeploymentRecord Empty { get; } = new(CurrentFormat, [], []);
}
