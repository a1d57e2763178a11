using System.Text.Json;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>Where the records of a cluster of DIR are stored.</summary>
public sealed class ClusterStore(Layout layout, DeployedCluster cluster)
{
    private const string EtcdScheme = "etcd://";

    /// <summary>
    /// The location for hsm.json of a new HSM. If the cluster uses an etcd that <c>up</c> does not run, the location comes from hsm.json of the cluster's other
    /// HSMs, because etcd's addresses may have been changed there.
    /// </summary>
    public string Location =>
        cluster.Etcd is { } members ? new OwnEtcdFiles(layout, cluster.Id).AccessTo(members).StoreOf(cluster.Id) : ForeignEtcd ?? layout.Store(cluster.Id);

    /// <summary>HOST:PORT of each member of the etcd. Empty if the records are in SQLite.</summary>
    public IReadOnlyList<string> EtcdMembers => ParseMembers(Location);

    /// <summary>The location of the KMS's records if several machines have a KMS server. It is in the same etcd as the cluster's records.</summary>
    public string KmsLocation => ToKmsLocation(Location);

    /// <summary>
    /// The same location for a KMS server of this machine, which itself follows changes of etcd's members. The location contains the members that hsm.json
    /// names, and the file contains the current members. The file is null if <c>up</c> runs the etcd, or if there is none.
    /// </summary>
    public (string Location, string? MembersFile) FollowedKmsLocation =>
        ForeignSource is { } foreign ? (ToKmsLocation(foreign.Store), MembersFileOf(foreign.Hsm)) : (KmsLocation, null);

    /// <summary>Whether HSMs on other machines can use the same records.</summary>
    public bool IsEtcd => cluster.Etcd is not null || ForeignEtcd is not null;

    /// <summary>The location that hsm.json contains for an etcd that <c>up</c> does not run, with the current members. Null if there is no such etcd.</summary>
    public string? ForeignEtcd => ForeignSource is { } foreign ? WithCurrentMembers(foreign.Hsm, foreign.Store) : null;

    public EtcdAccess? ForeignAccess => ForeignEtcd is { } location ? EtcdAccess.Parse(location) : null;

    /// <summary>Whether an HSM's records are in an etcd, so that its cluster may have HSMs on other machines.</summary>
    internal static bool UsesEtcd(string hsmFolder) =>
        ReadClusterId(hsmFolder) is not null && ReadStoreLocation(hsmFolder)!.StartsWith(EtcdScheme, StringComparison.Ordinal);

    // The folder and store location of the first HSM whose hsm.json names an etcd that `up` does not run, or null.
    private (string Hsm, string Store)? ForeignSource
    {
        get
        {
            if (cluster.Etcd is not null)
            {
                return null;
            }

            foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster.Cluster))
            {
                var folder = layout.Hsm(hsm.Id);
                if (ReadStoreLocation(folder) is { } store && store.StartsWith(EtcdScheme, StringComparison.Ordinal))
                {
                    return (folder, store);
                }
            }

            return null;
        }
    }

    /// <summary>The cluster whose records an HSM uses.</summary>
    /// <returns>Null if hsm.json is missing or damaged, or if its store's location has an unusual form.</returns>
    internal static string? ReadClusterId(string hsmFolder)
    {
        try
        {
            return ReadStoreLocation(hsmFolder) is { } store ? ParseClusterId(store) : null;
        }
        catch (RefusalException)
        {
            return null;
        }
    }

    /// <summary>Converts this cluster's etcd location to the KMS's: "/CLUSTER?" becomes "/CLUSTER-kms?".</summary>
    internal string ToKmsLocation(string location) => location.Replace($"/{cluster.Cluster}?", $"/{cluster.Cluster}-kms?", StringComparison.Ordinal);

    // The HSM writes this file when members of etcd are replaced.
    private static string MembersFileOf(string hsmFolder) => Path.Combine(hsmFolder, FollowedAddresses.EtcdFileName);

    // Replaces the MEMBERS in etcd://MEMBERS/… by those that the HSM has learned since.
    private static string WithCurrentMembers(string hsmFolder, string store)
    {
        var slash = store.IndexOf('/', EtcdScheme.Length);
        if (slash < 0)
        {
            return store;
        }

        var members = FollowedAddresses.Read(MembersFileOf(hsmFolder), store[EtcdScheme.Length..slash].Split(',')).Current;
        return $"{EtcdScheme}{string.Join(',', members)}{store[slash..]}";
    }

    // The location is etcd://MEMBERS/CLUSTER?OPTIONS, or a path that ends with /clusters/CLUSTER/store.db. The path may be from the time before DIR was moved.
    private static string? ParseClusterId(string location)
    {
        if (location.StartsWith(EtcdScheme, StringComparison.Ordinal))
        {
            return location[EtcdScheme.Length..].Split('?')[0].Split('/') is [_, var name] ? name : null;
        }

        return location.Split('/') is [.., "clusters", var cluster, _] ? cluster : null;
    }

    // Reads "store" from hsm.json. Returns null without that file, for example after an interrupted deletion.
    internal static string? ReadStoreLocation(string hsmFolder)
    {
        var file = Path.Combine(hsmFolder, "hsm.json");
        try
        {
            using var settings = JsonDocument.Parse(IfPresent.ReadText(file) ?? "{}");
            return settings.RootElement.TryGetProperty("store", out var store) ? store.GetString() : null;
        }
        catch (Exception broken) when (broken is IOException or JsonException or InvalidOperationException)
        {
            throw new RefusalException($"{file} can't be read: {broken.Message}", inner: broken);
        }
    }

    // Returns the comma-separated MEMBERS of etcd://MEMBERS/…, or none for another kind of location.
    private static string[] ParseMembers(string location) =>
        location.StartsWith(EtcdScheme, StringComparison.Ordinal) ? location[EtcdScheme.Length..location.IndexOf('/', EtcdScheme.Length)].Split(',') : [];
}
