using System.Globalization;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>
/// Vault's KV engine, version 2, with the functions that programs need to read their data keys. A secret is a data key that is encrypted
/// with a KMS key. So if that key is disabled, nobody can read the secret.
/// </summary>
/// <param name="file">stores the secrets</param>
/// <param name="ask">calls the KMS as the client's user</param>
internal sealed class SecretEngine(VaultFile file, Func<string, JsonObject, Task<JsonObject>> ask)
{
    private const string SizeOfKey = "AES_256";

    /// <summary>Returns which engine a mount has. Clients request this first.</summary>
    public static JsonObject Tune() =>
        new()
        {
            ["default_lease_ttl"] = 0,
            ["max_lease_ttl"] = 0,
            ["force_no_cache"] = false,
            ["options"] = new JsonObject { ["version"] = "2" },
        };

    public async Task<JsonObject> ReadAsync(string mount, string id)
    {
        var secret = Find(file.Read(), mount, id) ?? throw VaultRefusal.NotFound;
        var context = new JsonObject { ["vault:secret"] = $"{mount}/{id}" };
        if (secret.Ciphertext is null)
        {
            var made = (
                await ask(
                    "GenerateDataKeyWithoutPlaintext",
                    new JsonObject
                    {
                        ["KeyId"] = secret.Key,
                        ["KeySpec"] = SizeOfKey,
                        ["EncryptionContext"] = context.DeepClone(),
                    }
                )
            )["CiphertextBlob"]!.GetValue<string>();

            // If another request has created the secret meanwhile, that one is used.
            var unread = secret;
            secret = Find(
                file.Change(record =>
                    record! with
                    {
                        Secrets = [.. record.Secrets.Select(other => other == unread ? other with { Ciphertext = made } : other)],
                    }
                ),
                mount,
                id
            ) ?? throw VaultRefusal.NotFound;
        }

        var key = (await ask("Decrypt", new JsonObject { ["CiphertextBlob"] = secret.Ciphertext, ["EncryptionContext"] = context })).Blob("Plaintext")!;
        return new JsonObject
        {
            ["data"] = new JsonObject { ["data"] = Convert.ToHexString(key) },
            ["metadata"] = new JsonObject
            {
                ["created_time"] = secret.Created.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
                ["deletion_time"] = "",
                ["destroyed"] = false,
                ["version"] = 1,
            },
        };
    }

    private static VaultSecret? Find(VaultRecord? record, string mount, string id) =>
        Array.Find(record?.Secrets ?? [], secret => secret.Mount == mount && secret.Id == id);
}
