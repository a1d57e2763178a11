using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Records;

/// <summary>The format of all records: JSON with a format number. The store seals it.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KeyRecord))]
[JsonSerializable(typeof(AliasRecord))]
[JsonSerializable(typeof(GrantRecord))]
[JsonSerializable(typeof(LastUse))]
[JsonSerializable(typeof(KeyStoreRecord))]
[JsonSerializable(typeof(IdentitiesRecord))]
[JsonSerializable(typeof(DeploymentHead))]
[JsonSerializable(typeof(KmipClient))]
[JsonSerializable(typeof(KmipObject))]
internal sealed partial class RecordJson : JsonSerializerContext
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int Format = 1;

    /// <exception cref="FormatException">The content is not a record that this version knows.</exception>
    public static object Read(string path, ReadOnlyMemory<byte> content) =>
        path[..(path.IndexOf('/', StringComparison.Ordinal) + 1)] switch
        {
            "keys/" => Read(path, content, Default.KeyRecord, record => record.Format),
            "aliases/" => Read(path, content, Default.AliasRecord, record => record.Format),
            "grants/" => Read(path, content, Default.GrantRecord, record => record.Format),
            "uses/" => Read(path, content, Default.LastUse, record => record.Format),
            "stores/" => Read(path, content, Default.KeyStoreRecord, record => record.Format),
            "identities/" => Read(path, content, Default.IdentitiesRecord, record => record.Format),
            "deployment-head/" => Read(path, content, Default.DeploymentHead, record => record.Format),
            Records.DeploymentHead.Prefix => content.ToArray(), // The head has the format of these records.
            "kmip-clients/" => Read(path, content, Default.KmipClient, record => record.Format),
            "kmip-objects/" => Read(path, content, Default.KmipObject, record => record.Format, Kmip.KmipObject.NewerFormat),
            _ => throw new FormatException($"{path} is not a record that this version knows."),
        };

    private static T Read<T>(string path, ReadOnlyMemory<byte> content, JsonTypeInfo<T> type, Func<T, int> format, int newest = Format)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(content.Span, type) is { } record && format(record) >= Format && format(record) <= newest
                ? record
                : throw new FormatException($"{path} has a format that this version does not know.");
        }
        catch (JsonException broken)
        {
            throw new FormatException($"{path} can't be read: {broken.Message}", broken);
        }
    }
}
