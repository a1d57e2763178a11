using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;

namespace Strongroom.Vault;

/// <summary>The settings of the interface for Vault clients.</summary>
/// <param name="Listens">IP address and port</param>
/// <param name="Region">the region whose keys it uses</param>
/// <param name="Tokens">the tokens of clients</param>
/// <param name="Secrets">the secrets that clients can read, as in the KV engine (version 2)</param>
public sealed record VaultRecord(int Format, string Listens, string Region, VaultToken[] Tokens, VaultSecret[] Secrets)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;
}

/// <summary>A token of a user. Its clients can do what the policies of the user and the keys allow.</summary>
/// <param name="Hash">SHA-256 of the token, which has 256 random bits; hexadecimal digits</param>
/// <param name="UserId">AIDA…</param>
/// <param name="Name">the name shown in lists</param>
public sealed record VaultToken(string Hash, string UserId, string Name, DateTimeOffset Created);

/// <summary>A secret, which is a data key of 32 bytes. It is stored encrypted.</summary>
/// <param name="Mount">the first part of its path</param>
/// <param name="Id">the last part of its path</param>
/// <param name="Key">the KMS key that encrypts it: id or alias</param>
/// <param name="Ciphertext">base64; null until the secret is read for the first time</param>
public sealed record VaultSecret(string Mount, string Id, string Key, string? Ciphertext, DateTimeOffset Created);

/// <summary>The file DIR/vault.</summary>
public sealed class VaultFile(string folder)
    : SealedFile<VaultRecord>(folder, "vault", VaultJson.Default.VaultRecord, record => record.Format, VaultRecord.CurrentFormat);

[JsonSerializable(typeof(VaultRecord))]
internal sealed partial class VaultJson : JsonSerializerContext;
