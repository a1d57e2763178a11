namespace Strongroom.Deployment.Disk.Clients;

/// <summary>DIR/client, from which the applications of this machine learn how to reach a cluster.</summary>
internal sealed class ClientFolder(Layout layout)
{
    /// <summary>The customer's CA.</summary>
    public string Authority => Path.Combine(layout.Client, "customerCA.crt");

    public bool HasCluster => File.Exists(ClientConfiguration.PathIn(layout));

    /// <summary>False on a machine that is only a client.</summary>
    public bool IsInDeployment => File.Exists(layout.DeploymentFile);

    public bool IsOf(DeployedCluster cluster) =>
        HasCluster && File.ReadAllText(ClientConfiguration.PathIn(layout)).Contains($"\"{cluster.Cluster}\"", StringComparison.Ordinal);

    public void Create() => Directory.CreateDirectory(layout.Client);

    public void WriteAuthority(string pem) => PrivateFile.Write(Authority, pem, PrivateFile.Everyone);

    public void CopyAuthority(string trustAnchorFile) => WriteAuthority(File.ReadAllText(trustAnchorFile));

    /// <summary>Deletes the cluster's configuration, and DIR/env, which names it.</summary>
    public void DeleteCluster()
    {
        File.Delete(ClientConfiguration.PathIn(layout));
        File.Delete(layout.EnvironmentFile);
    }
}
