using System.Text;
using System.Text.Json;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// The configuration file of a component, while a configure tool changes it. It is written in CloudHSM's format, with a pin for the
/// cluster's key. Settings that the tool does not know are kept.
/// </summary>
internal sealed class ConfigurationFile(string path, JsonObject document, bool isNew)
{
    private const int MaxSize = 1 << 20;

    public string FullName => path;

    public bool IsNew => isNew;

    /// <summary>The clusters. Each is the JSON object that contains cluster_id.</summary>
    public IReadOnlyList<JsonObject> Clusters => [.. Entries.OfType<JsonObject>().Select(ClusterIn)];

    private JsonArray Entries => (JsonArray)document["clusters"]!;

    /// <exception cref="CommandRefusedException">The file exists, but is not a configuration.</exception>
    public static ConfigurationFile Open(string path)
    {
        if (!File.Exists(path))
        {
            return new ConfigurationFile(path, new JsonObject { ["clusters"] = new JsonArray() }, isNew: true);
        }

        try
        {
            var content = new FileInfo(path).Length <= MaxSize ? SavedJson.ReadNode(path) : null;
            return content is JsonObject document && document["clusters"] is JsonArray
                ? new ConfigurationFile(path, document, isNew: false)
                : throw new CommandRefusedException($"{path} already exists and is not a configuration (it has no \"clusters\"); nothing was changed");
        }
        catch (JsonException e)
        {
            throw new CommandRefusedException($"{path} already exists and is not a configuration: {e.Message}; nothing was changed", e);
        }
    }

    /// <summary>Returns null if the cluster has no id, as in CloudHSM's own file for a single cluster.</summary>
    public static string? IdOf(JsonObject cluster) => (string?)cluster["cluster_id"] is { Length: > 0 } id ? id : null;

    /// <summary>Returns the cluster with this id. If the id is null, returns the only cluster.</summary>
    public JsonObject? Find(string? clusterId)
    {
        if (clusterId is null)
        {
            return Clusters is [var only] ? only : null;
        }

        return Clusters.FirstOrDefault(cluster => IdOf(cluster) == clusterId);
    }

    public JsonObject Add(string clusterId)
    {
        var cluster = new JsonObject { ["cluster_id"] = clusterId };
        Entries.Add((JsonNode)new JsonObject { ["type"] = "hsm1", ["cluster"] = cluster });
        return cluster;
    }

    public void Remove(JsonObject cluster) => Entries.Remove(Entries.OfType<JsonObject>().First(entry => ClusterIn(entry) == cluster));

    /// <summary>
    /// Changes the section "logging". A missing section is created with defaults.
    /// The PKCS#11 library's format has a section "log" instead. If there are changes, "logging" replaces it.
    /// </summary>
    public void ChangeLog(Component component, IReadOnlyDictionary<string, string> changes)
    {
        var libraryLog = document["log"] as JsonObject;
        if (libraryLog is not null && changes.Count == 0)
        {
            return;
        }

        if (document["logging"] is not JsonObject logging)
        {
            var libraryLogType = libraryLog?["file"] is null ? "term" : "file";
            logging = new JsonObject
            {
                ["log_type"] = libraryLog is null ? component.DefaultLogType : libraryLogType,
                ["log_file"] = (string?)libraryLog?["file"] ?? component.DefaultLog,
                ["log_level"] = (string?)libraryLog?["level"] ?? "info",
                ["log_interval"] = libraryLog is null ? "daily" : "never",
            };
            document["logging"] = logging;
        }

        document.Remove("log");
        foreach (var (setting, value) in changes)
        {
            logging[setting] = value;
        }
    }

    /// <summary>Writes the file. Other programs read either the old file or the new one, never a partial file.</summary>
    public void Save()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        DurableFile.Replace(path, Encoding.UTF8.GetBytes(Envelope.ToIndentedJson(document) + "\n"), mode: null);
    }

    // CloudHSM's format nests the cluster in the entry. In the PKCS#11 library's format, the entry is the cluster.
    private static JsonObject ClusterIn(JsonObject entry) => entry["cluster"] as JsonObject ?? entry;
}
