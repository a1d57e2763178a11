using System.Globalization;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws;
using Strongroom.Aws.Records;

namespace Strongroom.Vault;

/// <summary>The part of Vault's KV engine, version 2, that programs need to read their data keys.</summary>
/// <remarks>A secret is a data key encrypted with a KMS key, so disabling that key makes it unreadable.</remarks>
/// <param name="ask">calls the KMS as the client's user</param>
internal sealed class SecretEngine(DeploymentRecords records, VaultToken token, Func<string, JsonObject, Task<JsonObject>> ask)
{
    /// <summary>Returns which engine a mount has. Clients request this first.</summary>
    public static JsonObject DescribeMount() =>
        new()
        {
            ["default_lease_ttl"] = 0,
            ["max_lease_ttl"] = 0,
            ["force_no_cache"] = false,
            ["options"] = new JsonObject { ["version"] = "2" },
        };

    public async Task<JsonObject> ReadAsync(string mount, string id)
    {
        var secret = Find(records.Read(), $"{mount}/{id}");
        if (secret.Ciphertext is null)
        {
            // A data key from a read would be in no earlier backup, so a restore could give the program another one.
            throw new VaultRefusal(StatusCodes.Status409Conflict, secret.DescribeMissingDataKey());
        }

        var opened = await ask("Decrypt", new JsonObject { ["CiphertextBlob"] = secret.Ciphertext, ["EncryptionContext"] = secret.ToEncryptionContext() });
        if (secret.IsUnread)
        {
            RecordFirstRead(secret);
        }

        var key = opened.Blob("Plaintext")!;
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

    // An unread secret can be replaced, so the read must be stored before the client gets the data key.
    private void RecordFirstRead(VaultSecret unread)
    {
        var changed = records.Change(all => Find(all, unread.Path) == unread ? all.With(VaultSecret.Kind, unread with { IsUnread = false }) : all);
        if (Find(changed, unread.Path).Ciphertext != unread.Ciphertext)
        {
            throw new VaultRefusal(StatusCodes.Status409Conflict, $"{unread.Path} was just replaced. Read it again");
        }
    }

    private VaultSecret Find(RecordSet all, string path)
    {
        // A secret can have moved to another path. Its machine's tokens from before the move still use the first path.
        var fromPath = all.All(VaultSecret.Kind).Where(secret => secret.FirstPath == path);
        var moved = fromPath.FirstOrDefault(secret => secret.Machine == token.Machine && token.Created < secret.Separated);
        return moved ?? ChooseAt(all, path);
    }

    // Several machines can have different secrets at one path. Then this returns the secret of the token's machine,
    // because a wrong secret would destroy a database.
    private VaultSecret ChooseAt(RecordSet all, string path) =>
        VaultSecret.FindAtPath(all, path) switch
        {
            [] => throw VaultRefusal.NotFound,
            var secrets when !VaultSecret.HaveDifferentDataKeys(secrets) => secrets[0],
            var secrets => Array.Find(secrets, secret => secret.Machine == token.Machine)
                ?? throw new VaultRefusal(
                    StatusCodes.Status409Conflict,
                    $"several machines had different secrets at {path}. See: strongroom vault secret list"
                ),
        };
}
