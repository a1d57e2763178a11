using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Aws;

/// <summary>The secret members of requests and answers. They are bytes, because a string can't be cleared.</summary>
public static class Plaintexts
{
    public static IReadOnlyList<string> Names { get; } = ["Plaintext", "PrivateKeyPlaintext", "SharedSecret"];

    /// <summary>Returns a member with these bytes, and clears the original.</summary>
    public static JsonValue Move(ReadOnlyMemory<byte> secret)
    {
        using var original = new ClearedBytes(secret);
        return JsonText.Blob(secret.ToArray());
    }

    internal static void Clear(JsonObject members)
    {
        foreach (var name in Names)
        {
            if (members[name] is JsonValue member && member.TryGetValue(out byte[]? secret))
            {
                CryptographicOperations.ZeroMemory(secret);
            }
        }
    }
}
