using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Api.Records;

namespace Strongroom.Deployment.Sharing;

/// <summary>The record of a <see cref="SharedSetting"/>.</summary>
/// <param name="Json">The value, with sorted members. Null if somebody has removed the setting.</param>
internal sealed record SharedValue(string Name, string? Json)
{
    public static RecordKind<SharedValue> Kind { get; } = new("shared-settings", SharingJson.Default.SharedValue, value => value.Name);

    public static SharedValue Of(SharedSetting setting, JsonNode? value) => new(setting.Name, Sort(value)?.ToJsonString());

    /// <summary>Identifies a value without revealing it.</summary>
    public static string? HashOf(string? json) => json is null ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)));

    // The default implementation would print the value, which may be secret.
    public override string ToString() => Name;

    private static JsonNode? Sort(JsonNode? node) =>
        node switch
        {
            JsonObject members => new JsonObject(
                members.OrderBy(member => member.Key, StringComparer.Ordinal).Select(member => KeyValuePair.Create(member.Key, Sort(member.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(Sort)]),
            _ => node?.DeepClone(),
        };
}

/// <summary>The last value that a file and the records had in common. It shows which of them has changed since.</summary>
/// <param name="Written">When the file got the value from the records, UTC. Null if the value was set in this file.</param>
internal sealed record CommonValue(string? Hash, DateTime? Written);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SharedValue))]
[JsonSerializable(typeof(Dictionary<string, CommonValue>))]
[JsonSerializable(typeof(ClusterChoices))]
internal sealed partial class SharingJson : JsonSerializerContext;
