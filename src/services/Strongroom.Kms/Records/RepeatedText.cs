using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>Reads equal texts, such as the default policy, as one string. That halves the keys' memory.</summary>
internal sealed class RepeatedText : JsonConverter<string>
{
    private const int MaxLength = 4096;

    // Recent texts, at the hash of their JSON. Every thread may replace an entry.
    private static readonly Entry?[] Recent = new Entry?[4096];

    /// <summary>Reads a string, and reuses the cached instance if the same text was read recently.</summary>
    public static string? Read(ref Utf8JsonReader reader)
    {
        var json = reader.ValueSpan;
        var isText = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName;
        if (!isText || reader.HasValueSequence || json.Length > MaxLength)
        {
            return reader.GetString();
        }

        var hash = new HashCode();
        hash.AddBytes(json);
        var slot = (uint)hash.ToHashCode() % Recent.Length;
        if (Recent[slot] is not { } entry || !json.SequenceEqual(entry.Json))
        {
            entry = new(json.ToArray(), reader.GetString()!);
            Recent[slot] = entry;
        }

        return entry.Text;
    }

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Read(ref reader);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);

    private sealed record Entry(byte[] Json, string Text);
}
