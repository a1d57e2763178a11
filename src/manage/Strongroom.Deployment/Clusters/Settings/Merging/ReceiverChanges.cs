using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>The audit receivers that the cluster has deleted and added since a machine's last merge.</summary>
/// <remarks>A file with a pending edit does not get the cluster's value, but it must get these changes.</remarks>
internal sealed record ReceiverChanges(JsonNode[] Deleted, JsonNode[] Added)
{
    public const string Setting = "hsm/" + InheritedSettings.Audit;
    public const int MaxReceivers = 8;

    /// <summary>Compares the record with the last merged value. Returns null if no change is known.</summary>
    public static ReceiverChanges? Find(CommonValue? common, SharedValue? shared)
    {
        if (common is null || shared is not { Name: Setting } || shared.Revision <= common.Revision)
        {
            return null;
        }

        // Release 0.10.0 has stored only the hash of the common value.
        if (common is { Hash: not null, Json: null })
        {
            return null;
        }

        var before = ReceiversIn(common.Json);
        var after = ReceiversIn(shared.Json);
        var changes = new ReceiverChanges(
            Deleted: Array.FindAll(before, receiver => !Contains(after, receiver)),
            Added: Array.FindAll(after, receiver => !Contains(before, receiver))
        );
        return changes is { Deleted: [], Added: [] } ? null : changes;
    }

    public static JsonNode[] ReceiversIn(string? json)
    {
        var receivers = JsonNode.Parse(json ?? "{}")?["forward"] as JsonArray ?? [];
        return [.. receivers.OfType<JsonObject>()];
    }

    /// <summary>Returns a copy whose <see cref="Added"/> has only the receivers listed in these audit settings.</summary>
    public ReceiverChanges KeepAddedIn(string? json)
    {
        var receivers = ReceiversIn(json);
        return this with { Added = Array.FindAll(Added, receiver => Contains(receivers, receiver)) };
    }

    /// <summary>Returns the changed audit settings, or null if they are empty.</summary>
    /// <remarks>They stay valid: a receiver is added only if its name is free and the list has room.</remarks>
    public JsonNode? ApplyTo(string? json)
    {
        bool IsDeleted(JsonNode receiver) => Deleted.Any(deleted => KeyOf(deleted) == KeyOf(receiver));
        var receivers = Array.FindAll(ReceiversIn(json), receiver => !IsDeleted(receiver));
        var added = Added.ExceptBy(receivers.Select(NameOf), NameOf).Take(MaxReceivers - receivers.Length);
        JsonArray forward = [.. receivers.Concat(added).Select(receiver => receiver.DeepClone())];
        var audit = JsonNode.Parse(json ?? "{}")!.AsObject();
        audit["forward"] = forward;

        // Leave out what is empty, as HsmSetting.Read does. Otherwise no machine's file would equal the record.
        if (forward.Count == 0)
        {
            audit.Remove("forward");
        }

        return audit.Count > 0 ? audit : null;
    }

    private static bool Contains(JsonNode[] all, JsonNode one) => all.Any(other => JsonNode.DeepEquals(one, other));

    private static string? NameOf(JsonNode one) => (string?)one["name"];

    private static (string? Name, string? To) KeyOf(JsonNode one) => (NameOf(one), (string?)one["to"]);
}
