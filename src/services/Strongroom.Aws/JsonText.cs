using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Strongroom.Aws;

/// <summary>Writes JSON like AWS: + and non-ASCII letters are not escaped, as it is never shown as HTML.</summary>
public static class JsonText
{
    private const int ReusedBufferSize = 16 * 1024;
    private static readonly AnswerNodes Nodes = new(new JsonSerializerOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    // JsonSerializer's own buffer would return to a pool with the plaintexts in it.
    [ThreadStatic]
    private static (ArrayBufferWriter<byte>, Utf8JsonWriter)? _idleWriter;

    /// <summary>Returns a value that contains bytes. It is written as base64.</summary>
    internal static JsonValue Blob(byte[] bytes) => JsonValue.Create(bytes, Nodes.ByteArray)!;

    /// <summary>Serializes an object as UTF-8. The result is the only copy, unless the buffer had to grow.</summary>
    public static byte[] Bytes(JsonObject json) => Bytes(json, static (writer, members) => members.WriteTo(writer, Nodes.Options));

    /// <summary>Returns the UTF-8 that a function writes, and clears the buffer, because it may have secrets.</summary>
    public static byte[] Bytes<T>(T value, Action<Utf8JsonWriter, T> write)
    {
        var (output, writer) = _idleWriter ?? NewWriter();
        _idleWriter = null; // A nested call must not use the same writer.
        write(writer, value);
        writer.Flush();
        var bytes = output.WrittenSpan.ToArray();
        output.Clear();
        writer.Reset();
        _idleWriter = output.Capacity == ReusedBufferSize ? (output, writer) : null; // A buffer that has grown is not kept.
        return bytes;
    }

    private static (ArrayBufferWriter<byte>, Utf8JsonWriter) NewWriter()
    {
        var output = new ArrayBufferWriter<byte>(ReusedBufferSize);
        return (output, new Utf8JsonWriter(output, new JsonWriterOptions { Encoder = Nodes.Options.Encoder, SkipValidation = true }));
    }
}

[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(byte[]))]
internal sealed partial class AnswerNodes : JsonSerializerContext;
