using Strongroom.Client;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>DIR/client, from which the applications of this machine learn how to reach a cluster.</summary>
internal sealed class ClientFolder(Layout layout)
{
    /// <summary>The customer's CA.</summary>
    public string Authority => Path.Combine(layout.Client, "customerCA.crt");

    /// <summary>The planned changes that programs have seen since `connect`.</summary>
    public string Learned => Path.Combine(layout.Client, "learned.json");

    public bool HasCluster => File.Exists(ClientConfiguration.PathIn(layout));

    /// <summary>False on a machine that is only a client.</summary>
    public bool IsInDeployment => File.Exists(layout.DeploymentFile);

    public bool IsOf(DeployedCluster cluster) =>
        HasCluster && File.ReadAllText(ClientConfiguration.PathIn(layout)).Contains($"\"{cluster.Cluster}\"", StringComparison.Ordinal);

    public void Create() => Directory.CreateDirectory(layout.Client);

    public void DeleteLearned() => File.Delete(Learned);

    /// <summary>A cluster's keys and addresses, as local programs know them. Null if the configuration does not follow it, or is damaged.</summary>
    public ClusterFacts? ReadFacts(string cluster)
    {
        try
        {
            return HasCluster ? FollowedCluster.Find(ClientConfiguration.PathIn(layout), cluster)?.Read() : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>The files for mTLS that `connect` or a configure tool has set, if they still exist.</summary>
    public (string? Certificate, string? Key) FindClientCertificate(string cluster)
    {
        var entry = ClientConfiguration.FindEntry(layout, cluster);
        var certificate = entry?["client_cert_path"]?.ToString();
        return File.Exists(certificate) ? (certificate, entry!["client_key_path"]?.ToString()) : default;
    }

    public void WriteAuthority(string pem) => ApplicationFile.Write(layout, Authority, pem, PrivateFile.Everyone);

    public void CopyAuthority(string trustAnchorFile) => WriteAuthority(File.ReadAllText(trustAnchorFile));

    /// <summary>Deletes the cluster's configuration, and DIR/env, which names it.</summary>
    public void DeleteCluster()
    {
        File.Delete(ClientConfiguration.PathIn(layout));
        File.Delete(layout.EnvironmentFile);
    }
}
