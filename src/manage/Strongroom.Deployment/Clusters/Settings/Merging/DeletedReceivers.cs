using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>
/// Finds the receivers that the cluster has deleted since a machine's last merge. A file with a pending edit does not
/// follow the cluster's value, but it must lose these receivers.
/// </summary>
internal static class DeletedReceivers
{
    public const string Setting = "hsm/" + InheritedSettings.Audit;

    /// <summary>Returns nothing for other settings, because their common values have no JSON.</summary>
    public static JsonNode[] Find(CommonValue? common, SharedValue? shared)
    {
        if (common?.Json is null || shared is null || shared.Revision <= common.Revision)
        {
            return [];
        }

        var before = ReceiversIn(common.Json);
        var after = ReceiversIn(shared.Json);

        // A receiver that is renamed or changed keeps its address. The machine must continue to send to that address.
        var added = Array.FindAll(after, receiver => !Contains(before, receiver));
        var missing = before.Where(receiver => !Contains(after, receiver));
        return [.. missing.Where(receiver => !added.Any(other => KeyOf(other).To == KeyOf(receiver).To))];
    }

    /// <summary>Returns the audit settings without the receivers that have these names and addresses.</summary>
    public static JsonNode? Remove(string? json, JsonNode[] deleted)
    {
        var audit = JsonNode.Parse(json ?? "{}")!.AsObject();
        if (audit["forward"] is JsonArray receivers)
        {
            receivers.RemoveAll(receiver => deleted.Any(other => KeyOf(other) == KeyOf(receiver)));

            // Leave out what is empty, as HsmSetting.Read does. Otherwise no machine's file would equal the record.
            if (receivers.Count == 0)
            {
                audit.Remove("forward");
            }
        }

        return audit.Count > 0 ? audit : null;
    }

    public static JsonNode[] ReceiversIn(string? json)
    {
        var receivers = JsonNode.Parse(json ?? "{}")?["forward"] as JsonArray ?? [];
        return [.. receivers.OfType<JsonObject>()];
    }

    private static bool Contains(JsonNode[] all, JsonNode one) => all.Any(other => JsonNode.DeepEquals(one, other));

    private static (string? Name, string? To) KeyOf(JsonNode? one) => ((string?)one?["name"], (string?)one?["to"]);
}
