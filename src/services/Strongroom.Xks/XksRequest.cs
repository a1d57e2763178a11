using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.Xks;

/// <summary>The body of a request, as defined in the specification. Unknown members are ignored, because AWS may add some.</summary>
internal sealed class XksRequest : IDisposable
{
    // The limit for plaintext, ciphertext and additional data. The specification requires 4300 and 8192.
    private const int MaxBytes = 16 * 1024;
    private const int Depth = 8;

    private readonly JsonDocument _document;

    /// <param name="body">JSON. It is not copied, so it must not change before this object is disposed.</param>
    /// <param name="required">members that requestMetadata must have</param>
    /// <exception cref="XksRefusal">The request is not valid.</exception>
    public XksRequest(ReadOnlyMemory<byte> body, params ReadOnlySpan<string> required)
    {
        _document = Parse(body);
        if (_document.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw XksRefusal.Invalid("The request must be a JSON object.");
        }

        if (!_document.RootElement.TryGetProperty("requestMetadata"u8, out var metadata) || metadata.ValueKind != JsonValueKind.Object)
        {
            throw XksRefusal.Invalid("requestMetadata is missing.");
        }

        foreach (var name in required)
        {
            if (Text(metadata, name) is null or "")
            {
                throw XksRefusal.Invalid($"requestMetadata.{name} is missing or not a text.");
            }
        }

        Id = Text(metadata, "kmsRequestId") ?? "";
        Principal = Text(metadata, "awsPrincipalArn") ?? "";
    }

    /// <summary>The id that AWS has given to the request, for the logs on both sides.</summary>
    public string Id { get; }

    /// <summary>The ARN of the caller of AWS KMS.</summary>
    public string Principal { get; }

    public string? Text(string name) => Text(_document.RootElement, name);

    /// <summary>Returns the bytes of a member in base64; empty if the member is absent.</summary>
    /// <exception cref="XksRefusal">The member is not valid base64, is missing although it is required, or is too long.</exception>
    public byte[] Bytes(string name, bool isRequired)
    {
        var isPresent = _document.RootElement.TryGetProperty(name, out var member);
        if (!isPresent && !isRequired)
        {
            return [];
        }

        if (member.ValueKind != JsonValueKind.String)
        {
            throw XksRefusal.Invalid($"{name} is missing or not a text.");
        }

        var bytes = Decode(member, name);
        return bytes.Length <= MaxBytes ? bytes : throw new XksRefusal(501, "UnsupportedOperationException", $"{name} has more than {MaxBytes} bytes.");
    }

    public void Dispose() => _document.Dispose();

    private static JsonDocument Parse(ReadOnlyMemory<byte> body)
    {
        try
        {
            return JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = Depth, AllowDuplicateProperties = false });
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            throw XksRefusal.Invalid("The request is not valid JSON.");
        }
    }

    private static byte[] Decode(JsonElement member, string name)
    {
        try
        {
            // .NET refuses base64 whose unused last bits are not zero. TypedBase64 accepts it.
            return member.TryGetBytesFromBase64(out var bytes) ? bytes : TypedBase64.Decode(member.GetString()!);
        }
        catch (Exception malformed) when (malformed is FormatException or InvalidOperationException)
        {
            throw XksRefusal.Invalid($"{name} is not valid base64.");
        }
    }

    private static string? Text(JsonElement members, string name)
    {
        try
        {
            return members.TryGetProperty(name, out var member) && member.ValueKind == JsonValueKind.String ? member.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            throw XksRefusal.Invalid($"{name} is not valid Unicode.");
        }
    }
}
