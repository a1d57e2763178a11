using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Strongroom.Aws;

/// <summary>
/// Writes JSON as AWS's servers do. It does not escape + in base64 or non-ASCII letters, because no browser shows this JSON as HTML.
/// </summary>
public static class JsonText
{
    private static readonly AnswerNodes Nodes = new(new JsonSerializerOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <summary>Returns a value that contains bytes. It is written as base64.</summary>
    internal static JsonValue Blob(byte[] bytes) => JsonValue.Create(bytes, Nodes.ByteArray)!;

    /// <summary>Serializes an object as UTF-8.</summary>
    public static byte[] Bytes(JsonObject json) => JsonSerializer.SerializeToUtf8Bytes(json, Nodes.JsonObject);
}

/// <summary>The serializer, generated at build time.</summary>
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(byte[]))]
internal sealed partial class AnswerNodes : JsonSerializerContext;
