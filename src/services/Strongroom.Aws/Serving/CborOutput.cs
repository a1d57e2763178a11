using System.Formats.Cbor;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Serving;

/// <summary>Writes an operation's output in CBOR. The model says which strings are blobs, and which numbers are times.</summary>
internal static class CborOutput
{
    /// <param name="output">In the form of awsJson 1.1.</param>
    /// <param name="shape">May be null if the output has no blobs or times.</param>
    public static byte[] Encode(JsonObject output, Shape? shape)
    {
        var writer = new CborWriter(CborConformanceMode.Lax);
        Write(writer, output, shape);
        return writer.Encode();
    }

    private static void Write(CborWriter writer, JsonNode value, Shape? shape)
    {
        switch (value.GetValueKind())
        {
            case JsonValueKind.Object:
                // Smithy: null is left out.
                var members = value.AsObject().Where(member => member.Value is not null).ToArray();
                writer.WriteStartMap(members.Length);
                foreach (var (name, member) in members)
                {
                    writer.WriteTextString(name);
                    Write(writer, member!, shape?.Item ?? shape?.Members.GetValueOrDefault(name));
                }

                writer.WriteEndMap();
                break;

            case JsonValueKind.Array:
                var items = value.AsArray().OfType<JsonNode>().ToArray();
                writer.WriteStartArray(items.Length);
                Array.ForEach(items, item => Write(writer, item, shape?.Item));
                writer.WriteEndArray();
                break;

            case JsonValueKind.String when shape?.Kind == ShapeKind.Blob:
                writer.WriteByteString(value.AsValue().TryGetValue(out byte[]? bytes) ? bytes : Convert.FromBase64String(value.GetValue<string>()));
                break;

            case JsonValueKind.String:
                writer.WriteTextString(value.GetValue<string>());
                break;

            case JsonValueKind.Number:
                WriteNumber(writer, value.ToJsonString(), shape?.Kind == ShapeKind.Timestamp);
                break;

            default:
                writer.WriteBoolean(value.GetValue<bool>());
                break;
        }
    }

    // Takes the number as JSON text, because a JsonNode returns a number only as the type from which it was created.
    private static void WriteNumber(CborWriter writer, string number, bool isTime)
    {
        if (isTime)
        {
            writer.WriteTag(CborTag.UnixTimeSeconds);
        }

        if (long.TryParse(number, CultureInfo.InvariantCulture, out var whole))
        {
            writer.WriteInt64(whole);
        }
        else
        {
            writer.WriteDouble(double.Parse(number, CultureInfo.InvariantCulture));
        }
    }
}
