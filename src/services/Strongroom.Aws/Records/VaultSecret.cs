using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Strongroom.Aws.Records;

/// <summary>A secret of Vault's API, which is a data key of 32 bytes. It is stored encrypted.</summary>
/// <param name="Mount">the first part of its path</param>
/// <param name="Id">the last part of its path</param>
/// <param name="Key">id or alias of the KMS key that generates it. Afterwards, the ciphertext names the key</param>
/// <param name="Ciphertext">base64; null if a release before 0.12 has stored the secret without a data key</param>
/// <param name="Machine">the machine at which it was added. In release 0.1, several machines could have different secrets at one path</param>
public sealed record VaultSecret(string Mount, string Id, string Key, string? Ciphertext, DateTimeOffset Created, string Machine)
{
    /// <summary>Secrets are never deleted. An operator moves a secret to this mount when no data needs it any more.</summary>
    public const string RetiredMount = "retired";

    public static RecordKind<VaultSecret> Kind { get; } = new("vault-secrets", VaultJson.Default.VaultSecret, secret => $"{secret.Path}/{secret.Machine}");

    [JsonIgnore]
    public string Path => $"{Mount}/{Id}";

    /// <summary>The path in its encryption context, if it was renamed.</summary>
    public string? FirstPath { get; init; }

    /// <summary>When an admin moved it away from another machine's secret at <see cref="FirstPath"/>. Its machine's earlier tokens still read it there.</summary>
    public DateTimeOffset? Separated { get; init; }

    /// <summary>Whether its data key awaits the first read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnread { get; init; }

    public JsonObject ToEncryptionContext() => new() { ["vault:secret"] = FirstPath ?? Path };

    /// <summary>Returns the input of GenerateDataKeyWithoutPlaintext.</summary>
    public JsonObject ToDataKeyRequest() =>
        new()
        {
            ["KeyId"] = Key,
            ["KeySpec"] = "AES_256",
            ["EncryptionContext"] = ToEncryptionContext(),
        };

    public string DescribeMissingDataKey() =>
        $"the secret {Path} has no data key. If a program has ever read it, restore a later backup. "
        + $"If not, run `strongroom vault secret create {Id} --mount {Mount} --kms-key {Key}`";

    /// <summary>Returns the different data keys at a path. If there is none, returns a secret without one.</summary>
    public static VaultSecret[] FindAtPath(RecordSet records, string path)
    {
        VaultSecret[] all = [.. records.All(Kind).Where(secret => secret.Path == path)];
        var generated = Array.FindAll(all, secret => secret.Ciphertext is not null);
        return generated.Length > 0 ? generated : [.. all.Take(1)];
    }

    /// <summary>Marks all secrets as read. Use this if a client may have read one without that being recorded.</summary>
    public static RecordSet AssumeRead(RecordSet records)
    {
        var unread = records.All(Kind).Where(secret => secret.IsUnread);
        return unread.Aggregate(records, (all, secret) => all.With(Kind, secret with { IsUnread = false }));
    }

    public static bool HaveDifferentDataKeys(IEnumerable<VaultSecret> secrets) =>
        secrets.Select(secret => secret.Ciphertext).OfType<string>().Distinct().Count() > 1;

    public static string[] FindConflictingPaths(RecordSet records) =>
        [.. records.All(Kind).GroupBy(secret => secret.Path).Where(HaveDifferentDataKeys).Select(atPath => atPath.Key)];
}
