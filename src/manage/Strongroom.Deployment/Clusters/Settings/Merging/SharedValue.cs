using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>The record of a <see cref="SharedSetting"/>.</summary>
/// <param name="Json">The value, with sorted members. Null if somebody has removed the setting.</param>
/// <param name="Revision">Counts its changes. So a machine notices a store that has gone back, and commits its newer value again.</param>
internal sealed record SharedValue(string Name, string? Json, long Revision)
{
    public static RecordKind<SharedValue> Kind { get; } = new("shared-settings", SharingJson.Default.SharedValue, value => value.Name);

    public static string? JsonOf(JsonNode? value) => CloneSorted(value)?.ToJsonString();

    /// <summary>Returns the record that replaces a stored one.</summary>
    /// <param name="known">The newest revision that this machine has seen.</param>
    /// <param name="isNew">Whether this machine has changed the value since that revision.</param>
    public static SharedValue CreateSuccessor(SharedValue? stored, long known, bool isNew, string name, string? json)
    {
        var storedRevision = stored?.Revision ?? 0;
        if (stored is not null && stored.Json == json && storedRevision >= known)
        {
            return stored;
        }

        // If the store has lost an unedited value, the value is stored again under its old revision.
        // A machine that knows a later revision can then still replace it.
        var keepsRevision = !isNew && known > storedRevision;
        return new(name, json, keepsRevision ? known : Math.Max(known, storedRevision) + 1);
    }

    /// <summary>Identifies a value without revealing it.</summary>
    public static string? HashOf(string? json) => json is null ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)));

    // The default implementation would print the value, which may be secret.
    public override string ToString() => Name;

    private static JsonNode? CloneSorted(JsonNode? node) =>
        node switch
        {
            JsonObject members => new JsonObject(
                members.OrderBy(member => member.Key, StringComparer.Ordinal).Select(member => KeyValuePair.Create(member.Key, CloneSorted(member.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(CloneSorted)]),
            _ => node?.DeepClone(),
        };
}

/// <summary>The last value that a file and the records had in common. It shows which of them has changed since.</summary>
/// <param name="Written">When the file got the value from the records, UTC. Null if the value was set in this file.</param>
internal sealed record CommonValue(string? Hash, long Revision, DateTime? Written)
{
    /// <summary>Only for a value that the store has refused: names the request for its approvals.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; init; }

    /// <summary>The value itself, only for <see cref="ReceiverChanges"/>. Other settings can contain keys.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Json { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SharedValue))]
[JsonSerializable(typeof(Dictionary<string, CommonValue>))]
internal sealed partial class SharingJson : JsonSerializerContext;
