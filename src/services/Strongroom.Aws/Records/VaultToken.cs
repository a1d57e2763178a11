using System.Text.Json.Serialization;

namespace Strongroom.Aws.Records;

/// <summary>A user's token for Vault's API. Its clients can do what the policies of the user and the keys allow.</summary>
/// <param name="Hash">SHA-256 of the token, which has 256 random bits; hexadecimal digits</param>
/// <param name="UserId">AIDA…</param>
/// <param name="Name">the name shown in lists</param>
/// <param name="Machine">the machine at which it was created</param>
public sealed record VaultToken(string Hash, string UserId, string Name, DateTimeOffset Created, string Machine)
{
    public static RecordKind<VaultToken> Kind { get; } = new("vault-tokens", VaultJson.Default.VaultToken, token => token.Hash);

    /// <summary>Names the token in <see cref="Identities.AccessKeyUses"/>.</summary>
    [JsonIgnore]
    public string UseId => $"vault-{Hash[..16]}";
}

[JsonSerializable(typeof(VaultToken))]
[JsonSerializable(typeof(VaultSecret))]
internal sealed partial class VaultJson : JsonSerializerContext;
