namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>DIR/clusters/CLUSTER/lost-kms-servers: a line for each KMS server enrolled in a restored backup.</summary>
/// <remarks>It is empty until admins accept the cluster, because only then does an HSM report the names.</remarks>
internal sealed class LostKmsServersFile(Layout layout, ClusterId cluster)
{
    private readonly string _file = Path.Combine(layout.Cluster(cluster), "lost-kms-servers");

    public bool Exists => File.Exists(_file);

    public string[] Read() => IfPresent.ReadLines(_file);

    /// <summary>Creates the file without names, unless it exists.</summary>
    public void Create()
    {
        if (!Exists)
        {
            Write([]);
        }
    }

    public void Write(IEnumerable<string> servers)
    {
        Directory.CreateDirectory(layout.Cluster(cluster), PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(_file, string.Concat(servers.Select(server => server + "\n")));
    }

    public void Delete() => IfPresent.DeleteFile(_file);
}
