using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>DIR/client, from which the applications of this machine learn how to reach a cluster.</summary>
internal sealed class ClientFolder(Layout layout)
{
    private const int LearnedFormat = 1;

    /// <summary>The customer's CA.</summary>
    public string AuthorityFile => Path.Combine(layout.Client, "customerCA.crt");

    /// <summary>The planned changes that programs have seen since `connect`.</summary>
    public string LearnedFile => Path.Combine(layout.Client, "learned.json");

    public bool HasCluster => File.Exists(ClientConfiguration.PathIn(layout));

    /// <summary>False on a machine that is only a client.</summary>
    public bool IsInDeployment => File.Exists(layout.DeploymentFile);

    public bool HasEntryFor(DeployedCluster cluster) =>
        HasCluster && File.ReadAllText(ClientConfiguration.PathIn(layout)).Contains($"\"{cluster.Cluster}\"", StringComparison.Ordinal);

    public void Create() => Directory.CreateDirectory(layout.Client);

    public string? FindAuthority() => IfPresent.ReadText(AuthorityFile);

    /// <summary>Whether the given file is newer than <see cref="AuthorityFile"/>, and its CA is missing there.</summary>
    public bool LacksAuthorityOf(string authorityFile) =>
        File.GetLastWriteTimeUtc(authorityFile) > File.GetLastWriteTimeUtc(AuthorityFile)
        && FindAuthority()?.Contains(File.ReadAllText(authorityFile).Trim(), StringComparison.Ordinal) == false;

    public string? FindEndpointAuthority() => new EndpointFiles(layout) is { HasAuthority: true } files ? files.ReadAuthority() : null;

    /// <summary>The token label of the cluster that `connect` has set up. Null in a deployment.</summary>
    public string? FindLabel() => IsInDeployment ? null : ClientConfiguration.FindEntry(layout, "learned_file", LearnedFile)?["label"]?.ToString();

    /// <summary>Resets learned.json to the configured keys and addresses.</summary>
    /// <remarks>The file is not simply deleted, because a client under seccomp would recreate it with its own umask.</remarks>
    public void ResetLearned(string cluster)
    {
        var entry = ClientConfiguration.FindEntry(layout, cluster)!.AsObject();
        var members = entry.Where(member => member.Key is "cluster_key_sha256" or "next_cluster_key_sha256" or "hsms");
        var facts = new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone())));
        var content = new JsonObject
        {
            ["format"] = LearnedFormat,
            ["configured"] = facts,
            ["learned"] = facts.DeepClone(),
        };
        DurableFile.Publish(LearnedFile, Encoding.UTF8.GetBytes(content.ToJsonString() + "\n"));
    }

    /// <summary>Reads a cluster's keys and addresses, as local programs know them.</summary>
    /// <returns>Null if the configuration is missing or damaged, or names no learned file for this cluster.</returns>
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

    public void WriteAuthority(string pem) => ApplicationFile.Write(layout, AuthorityFile, pem, PrivateFile.Everyone);

    public void CopyAuthority(string trustAnchorFile) => WriteAuthority(File.ReadAllText(trustAnchorFile));

    /// <summary>Deletes the cluster's configuration, and DIR/env, which names it.</summary>
    public void DeleteCluster()
    {
        File.Delete(ClientConfiguration.PathIn(layout));
        File.Delete(layout.EnvironmentFile);
    }
}
