using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Xks;

/// <summary>The body of a request, as defined in the specification. Unknown members are ignored, because AWS may add some.</summary>
internal sealed class XksRequest
{
    // The limit for plaintext, ciphertext and additional data. The specification requires 4300 and 8192.
    private const int MaxBytes = 16 * 1024;
    private const int Depth = 8;
    private readonly JsonObject _members;
    private readonly JsonObject _metadata;

    /// <param name="body">JSON</param>
    /// <param name="required">members that requestMetadata must have</param>
    /// <exception cref="XksRefusal">The request is not valid.</exception>
    public XksRequest(ReadOnlySpan<byte> body, params string[] required)
    {
        try
        {
            _members =
                JsonNode.Parse(body, documentOptions: new JsonDocumentOptions { MaxDepth = Depth, AllowDuplicateProperties = false }) as JsonObject
                ?? throw XksRefusal.Invalid("The request must be a JSON object.");
            _metadata = _members["requestMetadata"] as JsonObject ?? throw XksRefusal.Invalid("requestMetadata is missing.");
        }
        catch (JsonException)
        {
            throw XksRefusal.Invalid("The request is not valid JSON.");
        }

        if (Array.Find(required, name => Text(_metadata, name) is null or "") is { } missing)
        {
            throw XksRefusal.Invalid($"requestMetadata.{missing} is missing or not a text.");
        }
    }

    /// <summary>The id that AWS has given to the request, for the logs on both sides.</summary>
    public string Id => Text(_metadata, "kmsRequestId") ?? "";

    /// <summary>The ARN of the caller of AWS KMS.</summary>
    public string Principal => Text(_metadata, "awsPrincipalArn") ?? "";

    public string? Text(string name) => Text(_members, name);

    /// <summary>Returns the bytes of a member in base64; empty if the member is absent.</summary>
    /// <exception cref="XksRefusal">The member is not valid base64, is missing although it is required, or is too long.</exception>
    public byte[] Bytes(string name, bool isRequired)
    {
        if (!_members.ContainsKey(name) && !isRequired)
        {
            return [];
        }

        var text = Text(name) ?? throw XksRefusal.Invalid($"{name} is missing or not a text.");
        var bytes = new byte[text.Length];
        return !Convert.TryFromBase64String(text, bytes, out var length) ? throw XksRefusal.Invalid($"{name} is not valid base64.")
            : length > MaxBytes ? throw new XksRefusal(501, "UnsupportedOperationException", $"{name} has more than {MaxBytes} bytes.")
            : bytes[..length];
    }

    private static string? Text(JsonObject members, string name) => members[name] is JsonValue value && value.TryGetValue(out string? text) ? text : null;
}
