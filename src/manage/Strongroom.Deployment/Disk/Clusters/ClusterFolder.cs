namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>DIR/clusters/CLUSTER: the customer's CA for the deployment's own clients, and the cluster's SQLite database.</summary>
internal sealed class ClusterFolder(Layout layout, ClusterId cluster)
{
    public string TrustAnchorFile => Path.Combine(layout.Cluster(cluster), "customerCA.crt");

    public bool HasDatabase => File.Exists(layout.Store(cluster));

    /// <summary>Durably deletes a folder that <see cref="ListWithHsmFolders"/> has returned.</summary>
    public static void Delete(string folder)
    {
        Directory.Delete(folder, recursive: true);
        DiskSync.DirectoryOf(folder);
    }

    public static void DeleteDatabase(string database) =>
        Array.ForEach(Directory.GetFiles(Path.GetDirectoryName(database)!, Path.GetFileName(database) + "*"), File.Delete);

    public bool HasTrustAnchor => File.Exists(TrustAnchorFile);

    public string ReadTrustAnchor() => File.ReadAllText(TrustAnchorFile);

    public void WriteTrustAnchor(string pem) => PrivateFile.Write(TrustAnchorFile, pem, PrivateFile.Everyone);

    /// <summary>Returns the existing folders of the cluster's HSMs, and then this folder.</summary>
    public IEnumerable<string> ListWithHsmFolders(HsmRecord[] clusterHsms, HsmRecord[] otherHsms)
    {
        // After an interrupted deletion, strongroom.json no longer lists the HSMs. They are found by their settings, which still name the store.
        var unlisted = Directory
            .GetDirectories(layout.Hsms)
            .Except(otherHsms.Select(FolderOf))
            .Where(folder => ClusterStore.ReadClusterId(folder) == cluster.Value);
        return clusterHsms.Select(FolderOf).Union(unlisted).Append(layout.Cluster(cluster)).Where(Directory.Exists);
    }

    private string FolderOf(HsmRecord hsm) => layout.Hsm(hsm.Id);
}
