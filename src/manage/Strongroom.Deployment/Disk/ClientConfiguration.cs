using System.Collections.Concurrent;
using System.Net.Security;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Deployment.Disk;

/// <summary>strongroom-pkcs11.json: the settings with which applications on a machine connect to their clusters and recognize them.</summary>
public sealed record ClientConfiguration(ClientConfiguration.Cluster[] Clusters, ClientConfiguration.Logging Log)
{
    private static readonly ConcurrentDictionary<(string File, string Cluster), SslStreamCertificateContext?> LastCertificates = new();

    /// <summary>A cluster. Applications see it as one slot with a token.</summary>
    /// <param name="CaFile">The path of the customer's CA certificate, in PEM.</param>
    /// <param name="ClusterKeySha256">The SHA-256 of the SubjectPublicKeyInfo in the cluster's certificate, in hex.</param>
    public sealed record Cluster(
        string ClusterId,
        string Label,
        string CaFile,
        [property: JsonPropertyName("cluster_key_sha256")] string ClusterKeySha256,
        Hsm[] Hsms
    )
    {
        [JsonPropertyName("next_cluster_key_sha256")]
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? NextClusterKeySha256 { get; init; }

        /// <summary>The file in which programs store the cluster's planned changes. Null: they don't follow these.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? LearnedFile { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? ClientCertPath { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? ClientKeyPath { get; init; }
    }

    public sealed record Hsm(string Address, int Port);

    /// <summary>The library's log. The level is error, warn, info, debug or trace.</summary>
    public sealed record Logging(string File, string Level);

    public static string PathIn(Layout layout) => Path.Combine(layout.Client, "strongroom-pkcs11.json");

    /// <summary>Writes the file to the path that DIR/env names. Every user can read it.</summary>
    public void Write(Layout layout) =>
        ApplicationFile.Write(layout, PathIn(layout), JsonSerializer.Serialize(this, DeploymentJson.Default.ClientConfiguration) + "\n", PrivateFile.Everyone);

    /// <summary>Updates this cluster's keys, IP addresses and client certificate in the configuration file.</summary>
    /// <remarks>If the file has no entry for the cluster, the whole file is replaced.</remarks>
    internal void MergeInto(Layout layout, bool keepsHostNames)
    {
        var cluster = Clusters[0];

        CorrectPathsIfMoved(layout, cluster.ClusterId, cluster.CaFile);

        if (FindEntry(layout, cluster.ClusterId) is not JsonObject entry)
        {
            Write(layout);
            return;
        }

        // Only one cluster can use the folder's CA and learned file. Remove the entry of their previous cluster.
        if (entry["learned_file"] is null && FindEntry(layout, "learned_file", cluster.LearnedFile!) is { } replaced)
        {
            entry.Parent!.AsArray().RemoveAt(replaced.GetElementIndex());
        }

        var updatedEntry = JsonSerializer.SerializeToNode(this, DeploymentJson.Default.ClientConfiguration)!["clusters"]![0]!;
        entry["hsms"] = MergeHsms(keepsHostNames ? entry["hsms"] as JsonArray : null, updatedEntry["hsms"]!.AsArray());
        entry["ca_file"] = File.Exists(entry["ca_file"]?.ToString()) ? entry["ca_file"]!.ToString() : cluster.CaFile;
        string[] mergedMembers = ["cluster_key_sha256", "next_cluster_key_sha256", "learned_file", "client_cert_path", "client_key_path"];
        foreach (var name in mergedMembers)
        {
            if (updatedEntry[name] is { } value)
            {
                entry[name] = value.DeepClone();
            }
            else
            {
                entry.Remove(name);
            }
        }

        WriteDocument(layout, entry.Root);
    }

    // DIR has moved if the configuration names the same CA file below another root folder.
    private static void CorrectPathsIfMoved(Layout layout, string cluster, string caFile)
    {
        var suffix = "/" + Path.GetRelativePath(layout.Root, caFile);
        var configuredCa = FindEntry(layout, cluster)?["ca_file"]?.ToString();
        if (configuredCa is not null && configuredCa != caFile && configuredCa.EndsWith(suffix, StringComparison.Ordinal))
        {
            new FolderMove(layout).CorrectJsonPaths(PathIn(layout), formerRoot: configuredCa[..^suffix.Length]);
        }
    }

    /// <summary>Returns a cluster's entry in the file. Null if there is none, or if the file is damaged.</summary>
    internal static JsonNode? FindEntry(Layout layout, string cluster) => FindEntry(layout, "cluster_id", cluster);

    /// <summary>Returns the first entry whose member has this value. Null if none or the file is damaged.</summary>
    internal static JsonNode? FindEntry(Layout layout, string member, string value)
    {
        try
        {
            var clusters = File.Exists(PathIn(layout)) ? SavedJson.ReadNode(PathIn(layout))?["clusters"]?.AsArray() : null;
            return clusters?.FirstOrDefault(entry => (string?)entry?[member] == value);
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns the mTLS certificate that a configure tool has set, or null. Our services use it too.</summary>
    /// <remarks>While the files are not usable, returns the certificate that this process has read last.</remarks>
    public static SslStreamCertificateContext? CertificateFor(Layout layout, string cluster)
    {
        try
        {
            var certificate = File.Exists(PathIn(layout)) ? HsmClientOptions.FromFile(PathIn(layout), cluster).ClientCertificate : null;
            LastCertificates[(PathIn(layout), cluster)] = certificate;
            return certificate;
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // The file does not list this cluster, or somebody is changing the files right now.
            return LastCertificates.GetValueOrDefault((PathIn(layout), cluster));
        }
    }

    /// <summary>Replaces the addresses of a cluster's HSMs. Everything else stays, including what a configure tool wrote.</summary>
    public static void SetHsms(Layout layout, string cluster, Hsm[] hsms)
    {
        if (ReadDocument(layout) is not JsonObject document || document["clusters"] is not JsonArray clusters)
        {
            return;
        }

        foreach (var entry in EntriesOf(clusters, cluster))
        {
            entry["hsms"] = new JsonArray([.. hsms.Select(hsm => new JsonObject { ["address"] = hsm.Address, ["port"] = hsm.Port })]);
        }

        WriteDocument(layout, document);
    }

    /// <summary>Replaces individual addresses of a cluster's HSMs, even if a configure tool wrote them. HSMs on other machines keep their addresses.</summary>
    public static void MoveHsms(Layout layout, string cluster, IReadOnlyDictionary<string, string> newAddressByOld)
    {
        if (!File.Exists(PathIn(layout)) || ReadDocument(layout) is not JsonObject document || document["clusters"] is not JsonArray clusters)
        {
            return;
        }

        foreach (var hsm in EntriesOf(clusters, cluster).SelectMany(HsmsOf))
        {
            var address = hsm["address"]!.GetValue<string>();
            hsm["address"] = newAddressByOld.GetValueOrDefault(address) ?? address;
        }

        WriteDocument(layout, document);

        static IEnumerable<JsonObject> HsmsOf(JsonObject entry) =>
            (entry["hsms"] as JsonArray ?? []).OfType<JsonObject>().Where(hsm => hsm["address"]?.GetValueKind() == JsonValueKind.String);
    }

    private static IEnumerable<JsonObject> EntriesOf(JsonArray clusters, string cluster) =>
        clusters.OfType<JsonObject>().Where(entry => entry["cluster_id"]?.GetValue<string>() == cluster);

    private static JsonNode? ReadDocument(Layout layout)
    {
        try
        {
            return SavedJson.ReadNode(PathIn(layout));
        }
        catch (JsonException damaged)
        {
            throw new RefusalException($"{PathIn(layout)} can't be read: {damaged.Message}", "Correct the file.", damaged);
        }
    }

    private static void WriteDocument(Layout layout, JsonNode document) =>
        ApplicationFile.Write(layout, PathIn(layout), document.ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n", PrivateFile.Everyone);

    // Returns the host names of the local list, followed by the reported IP addresses.
    // If the local list has only host names, the reported addresses are left out.
    private static JsonArray MergeHsms(JsonArray? local, JsonArray reported)
    {
        static bool HasHostName(JsonObject hsm) => Uri.CheckHostName(hsm["address"]?.ToString()) == UriHostNameType.Dns;
        JsonNode?[] hostNames = [.. (local ?? []).OfType<JsonObject>().Where(HasHostName)];
        var hasOnlyNames = hostNames.Length > 0 && hostNames.Length == local!.Count;
        var all = hasOnlyNames ? hostNames : hostNames.Concat(reported);
        return new([.. all.Select(hsm => hsm!.DeepClone())]);
    }
}
