using System.Text.Encodings.Web;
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

    /// <summary>Escapes only what JSON requires. By default, each quotation mark of a policy takes six bytes.</summary>
    public static RecordJson Compact => field ??= new(new JsonSerializerOptions(Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <exception cref="FormatException">The content is not a record that this version knows.</exception>
    public static object Read(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            return ReadByPath(path, content);
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            throw new FormatException($"{path} can't be read: {broken.Message}", broken);
        }
    }

    private static object ReadByPath(string path, ReadOnlyMemory<byte> content) =>
        path.AsSpan(0, path.IndexOf('/', StringComparison.Ordinal) + 1) switch
        {
            "keys/" => RequireKnownFormat(path, RecordReader.ReadKey(content.Span), record => record.Format),
            "aliases/" => RequireKnownFormat(path, RecordReader.ReadAlias(content.Span), record => record.Format),
            "grants/" => RequireKnownFormat(path, RecordReader.ReadGrant(content.Span), record => record.Format),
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
        where T : class => RequireKnownFormat(path, JsonSerializer.Deserialize(content.Span, type), format, newest);

    private static T RequireKnownFormat<T>(string path, T? record, Func<T, int> format, int newest = Format) =>
        record is not null && format(record) >= Format && format(record) <= newest
            ? record
            : throw new FormatException($"{path} has a format that this version does not know.");
}
