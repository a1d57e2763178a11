using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>
/// The members of hsm.json that a new HSM takes from the cluster's other HSMs, so that it is not weaker than they are: the settings of the audit log, and
/// the limit of wrong passphrases. Nothing in them is secret. <see cref="HsmSetting"/> shares later changes.
/// </summary>
/// <param name="Json">An object with these members.</param>
/// <param name="ReceiverAuthorities">The CAs of the audit log's receivers in PEM, by the paths in <paramref name="Json"/>.</param>
public sealed record InheritedSettings(string Json, Dictionary<string, string> ReceiverAuthorities)
{
    internal const string Audit = "audit";
    internal static readonly string[] Members = [Audit, "zeroizeAfterFailedUnseals"];

    // The values that `strongroom-hsm create` writes. Nobody has chosen them.
    private static readonly JsonNode Defaults = JsonNode.Parse("""{"mode": "kernel", "capacityMiB": 8192, "segmentMiB": 32, "forward": []}""")!;

    /// <summary>Merges the settings of the cluster's HSMs on this machine.</summary>
    /// <remarks>If several HSMs have customized a setting, the first HSM's value is used.</remarks>
    /// <param name="except">The id of the new HSM, which is left out. Empty to read all HSMs.</param>
    /// <exception cref="RefusalException">The settings of an HSM can't be read.</exception>
    public static InheritedSettings Of(Layout layout, DeployedCluster cluster, string except)
    {
        var merged = new JsonObject();
        foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster.Cluster && hsm.Hsm != except))
        {
            // An HSM that has lost its folder is no reason to refuse its replacement.
            var file = layout.HsmSettings(hsm.Id);
            if (File.Exists(file))
            {
                AddCustomizedMembers(merged, Read(file));
            }
        }

        var pemByFile = AuthorityFiles(merged).Distinct().Where(File.Exists).ToDictionary(file => file, SavedText.ReadPemFile);
        return new(merged.ToJsonString(), pemByFile);
    }

    public static IEnumerable<string> AuthorityFiles(JsonNode? settings) => Receivers(settings).Select(receiver => (string?)receiver["ca"]).OfType<string>();

    /// <summary>Writes the settings into the hsm.json of an HSM that has not joined yet. Members that somebody has already set there are kept.</summary>
    public void WriteToHsm(Layout layout, HsmId hsm)
    {
        var inherited = JsonNode.Parse(Json)!.AsObject();
        foreach (var (index, receiver) in Receivers(inherited).Index())
        {
            // Give the HSM its own copy of each receiver's CA that it could not otherwise rely on.
            if ((string?)receiver["ca"] is { } path && ReceiverAuthorities.TryGetValue(path, out var pem) && !HasLastingCopy(layout, path, pem))
            {
                var copy = Path.Combine(layout.Hsm(hsm), $"receiver-{index + 1}-ca.crt");
                PrivateFile.Write(copy, pem);
                receiver["ca"] = copy;
            }
        }

        var settings = Read(layout.HsmSettings(hsm));
        if (AddCustomizedMembers(settings, inherited))
        {
            PrivateFile.Write(layout.HsmSettings(hsm), settings.ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n");
        }
    }

    /// <summary>Whether a setting of the audit log differs from its default.</summary>
    internal static bool IsCustomized(KeyValuePair<string, JsonNode?> setting) =>
        setting.Value is not null && !string.Equals(setting.Value.ToJsonString(), Defaults[setting.Key]?.ToJsonString(), StringComparison.OrdinalIgnoreCase);

    // Whether this machine has the same file at this path. A file in an HSM's folder does not count, because it is
    // deleted with that HSM.
    private static bool HasLastingCopy(Layout layout, string path, string pem) =>
        !path.StartsWith(layout.Hsms + "/", StringComparison.Ordinal) && File.Exists(path) && SavedText.ReadPemFile(path) == pem;

    // Copies the members that are customized only in the source. Returns whether there were any.
    private static bool AddCustomizedMembers(JsonObject target, JsonObject source)
    {
        var added = Members.Where(member => IsCustomized(source[member]) && !IsCustomized(target[member])).ToArray();
        foreach (var member in added)
        {
            target[member] = source[member]!.DeepClone();
        }

        return added.Length > 0;
    }

    // Whether somebody has set a member of hsm.json. Only "audit" is an object. It is set if any of its values
    // differs from the default.
    private static bool IsCustomized(JsonNode? member) => member is JsonObject audit ? audit.Any(IsCustomized) : member is not null;

    private static IEnumerable<JsonObject> Receivers(JsonNode? settings) =>
        ((settings?[Audit] as JsonObject)?["forward"] as JsonArray ?? []).OfType<JsonObject>();

    private static JsonObject Read(string file)
    {
        try
        {
            return SavedJson.ReadNode(file) as JsonObject ?? throw new JsonException("it is not an object");
        }
        catch (Exception broken) when (broken is IOException or JsonException)
        {
            throw new RefusalException($"Cannot read the audit settings in {file}: {broken.Message}. Correct the file, and repeat the command.", inner: broken);
        }
    }
}
