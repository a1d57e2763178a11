using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.Aws;

/// <summary>The secret members of requests and answers. They are bytes, because a string can't be cleared.</summary>
public static class Plaintexts
{
    private static readonly string[] SecretNames = ["Plaintext", "PrivateKeyPlaintext", "SharedSecret"];

    public static IReadOnlyList<string> Names => SecretNames;

    /// <summary>Returns a member with these bytes, and clears the original.</summary>
    public static JsonValue MoveToJson(ReadOnlyMemory<byte> secret)
    {
        using var original = new ClearedBytes(secret);
        return JsonText.Blob(secret.ToArray());
    }

    internal static void Clear(JsonObject members)
    {
        for (var i = 0; i < members.Count; i++)
        {
            var (name, value) = members.GetAt(i);
            if (SecretNames.Contains(name) && value is JsonValue member && member.TryGetValue(out byte[]? secret))
            {
                CryptographicOperations.ZeroMemory(secret);
            }
        }
    }
}
