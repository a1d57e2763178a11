using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Unicode;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>Maps a request's context and associated data to a KMS encryption context, without collisions.</summary>
/// <param name="Current">the encryption context; null if the request has neither</param>
/// <param name="Earlier">an earlier release's context for this request; null if equal or ambiguous</param>
internal sealed record ContextBinding(JsonObject? Current, JsonObject? Earlier)
{
    private const string Context = "context";
    private const string AssociatedData = "associated_data";

    public static ContextBinding Of(JsonObject item)
    {
        var current = new JsonObject();
        JsonObject? earlier = [];
        if (item.Base64(Context) is { } context)
        {
            var entries = ParseEntries(context);

            // Use the context as opaque bytes, unless it is a JSON object of texts without our two reserved names.
            if (entries is null || entries.ContainsKey(Context) || entries.ContainsKey(AssociatedData))
            {
                current[Context] = Convert.ToBase64String(context);
                earlier = entries is null ? new JsonObject { [Context] = item.Text(Context) } : null;
            }
            else
            {
                // Ceph's object gateway sends S3's encryption context in this form, and policies may refer to its names.
                current = ToJsonObject(entries);
                earlier = ToJsonObject(entries);

                // The same entries with other spacing or order are a different context, so add the hash of the bytes.
                if (!JsonText.Bytes(current).AsSpan().SequenceEqual(context))
                {
                    current[Context] = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(context));
                }
            }
        }

        if (item.Base64(AssociatedData) is { } data)
        {
            current[AssociatedData] = Convert.ToBase64String(data);
            earlier?.Add(AssociatedData, item.Text(AssociatedData));
        }

        return new ContextBinding(current.Count == 0 ? null : current, JsonNode.DeepEquals(current, earlier) ? null : earlier);
    }

    public static bool HasContext(JsonObject item) => item.Text(Context) is { Length: > 0 };

    private static JsonObject ToJsonObject(SortedDictionary<string, string> entries) =>
        new(entries.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value)));

    // Returns null if the context is not a JSON object whose values are texts.
    private static SortedDictionary<string, string>? ParseEntries(byte[] context)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false };
            var entries = Utf8.IsValid(context) ? JsonNode.Parse(context, documentOptions: options) as JsonObject : null;
            if (entries is not { Count: > 0 } || entries.Any(entry => entry.Value?.GetValueKind() != JsonValueKind.String))
            {
                return null;
            }

            var texts = entries.ToDictionary(entry => entry.Key, entry => entry.Value!.GetValue<string>());
            return new SortedDictionary<string, string>(texts, StringComparer.Ordinal);
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException) // InvalidOperationException means half a surrogate pair
        {
            return null;
        }
    }
}
