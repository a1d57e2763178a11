namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The clusters that the CloudHSM API lists. Unlike strongroom.json, it also lists clusters that have no HSM.</summary>
public static class ListedClusters
{
    /// <exception cref="RefusalException">The API's records can't be read.</exception>
    public static bool Contains(Layout layout, string cluster) =>
        ApiFile.ReadFrom(layout).Clusters.Any(entry => entry.Cluster == cluster && entry is { IsDeleting: false, Deleted: null });
}
