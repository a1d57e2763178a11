using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>
/// Reads a text that many records have in common, such as the default policy, as one shared string object. Otherwise a million keys
/// would need twice the memory.
/// </summary>
internal sealed class RepeatedText : JsonConverter<string>
{
    private const int MaxLength = 2048;
    private const int MaxTexts = 4096;
    private static readonly ConcurrentDictionary<string, string> Known = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> ByCharacters = Known.GetAlternateLookup<
        ReadOnlySpan<char>
    >();

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.String || reader.HasValueSequence || reader.ValueSpan.Length > MaxLength)
        {
            return reader.GetString();
        }

        // In UTF-8, a text has at least as many bytes as characters. So the text fits into the buffer.
        var buffer = ArrayPool<char>.Shared.Rent(MaxLength);
        var text = buffer.AsSpan(0, reader.CopyString(buffer));
        if (!ByCharacters.TryGetValue(text, out var known))
        {
            known = text.ToString();
            if (Known.Count < MaxTexts)
            {
                known = Known.GetOrAdd(known, known);
            }
        }

        ArrayPool<char>.Shared.Return(buffer);
        return known;
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
}
