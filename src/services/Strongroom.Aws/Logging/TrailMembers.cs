using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Logging;

/// <summary>Writes the members of a request or response for the log. Blobs and members that the model marks as sensitive are omitted at every level.</summary>
public static class TrailMembers
{
    // Omitted from responses. The event has the long ones as parameters of the request, and CloudTrail has no grant tokens.
    private static readonly string[] OmittedFromResponses = ["Description", "GrantToken", "LostNames", "Names", "Policy", "ReplicaPolicy", "ReplicaTags"];

    public static JsonObject ToLoggable(JsonObject input, Shape shape)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            Write(json, input, shape, isResponse: false);
            json.WriteEndObject();
        }

        return JsonNode.Parse(bytes.ToArray())!.AsObject();
    }

    /// <summary>Returns only the ids in a CloudHSM answer: {"Hsm": {"HsmId": …}} becomes {"hsmId": …}.</summary>
    /// <remarks>The rest can be long, or contain an activation code.</remarks>
    public static JsonObject IdsIn(JsonObject output) =>
        new(
            from member in output
            let id = (member.Value as JsonObject)?[$"{member.Key}Id"]
            where id is not null
            select KeyValuePair.Create($"{char.ToLowerInvariant(member.Key[0])}{member.Key[1..]}Id", (JsonNode?)id.DeepClone())
        );

    /// <summary>Writes the loggable members into the current object, in camelCase as in CloudTrail.</summary>
    /// <param name="isResponse">In a response, nested names are also in camelCase. In a request, they are kept.</param>
    public static void Write(Utf8JsonWriter json, JsonObject members, Shape shape, bool isResponse)
    {
        Span<char> camelCase = stackalloc char[64];
        for (var i = 0; i < members.Count; i++)
        {
            var (name, value) = members.GetAt(i);
            var isOmitted = isResponse && OmittedFromResponses.Contains(name);
            if (value is not null && !isOmitted && shape.Members.TryGetValue(name, out var memberShape) && IsLoggable(memberShape))
            {
                name.CopyTo(camelCase);
                camelCase[0] = char.ToLowerInvariant(name[0]);
                json.WritePropertyName(camelCase[..name.Length]);
                WriteValue(json, value, memberShape, isResponse);
            }
        }
    }

    private static void WriteValue(Utf8JsonWriter json, JsonNode value, Shape shape, bool isResponse)
    {
        switch (value)
        {
            case JsonObject members when isResponse && shape.Kind == ShapeKind.Structure:
                json.WriteStartObject();
                Write(json, members, shape, isResponse); // Converts the names to camelCase.
                json.WriteEndObject();
                break;
            case JsonObject members: // A map, or a structure in a request. Its names are kept.
                json.WriteStartObject();
                foreach (var (name, inner) in members)
                {
                    var memberShape = shape.Kind == ShapeKind.Map ? shape.Item! : shape.Members[name];
                    if (IsLoggable(memberShape))
                    {
                        json.WritePropertyName(name);
                        WriteValue(json, inner!, memberShape, isResponse);
                    }
                }

                json.WriteEndObject();
                break;
            case JsonArray items:
                json.WriteStartArray();
                foreach (var item in items)
                {
                    WriteValue(json, item!, shape.Item!, isResponse);
                }

                json.WriteEndArray();
                break;
            default:
                value.WriteTo(json);
                break;
        }
    }

    // A list or map of sensitive values is sensitive too.
    private static bool IsLoggable(Shape shape) =>
        shape is { Kind: not ShapeKind.Blob, IsSensitive: false } && (shape.Item is null || IsLoggable(shape.Item)) && shape.Key?.IsSensitive != true;
}
