using System.Text.Json.Serialization;

namespace Strongroom.Kms.Records;

/// <summary>Allows a principal to use a key even if no policy allows it.</summary>
/// <param name="Key">The key's id.</param>
/// <param name="Id">The grant's id: 64 hexadecimal digits.</param>
/// <param name="Grantee">The ARN of the principal that can use the key.</param>
/// <param name="Issuer">The account that created the grant.</param>
internal sealed record GrantRecord(string Region, string Key, string Id, string Grantee, string[] Operations, string Issuer, DateTimeOffset Created)
{
    public int Format { get; init; } = RecordJson.Format;

    /// <summary>The grantee's unique id at creation. Null for an account, and in records of earlier releases.</summary>
    public string? GranteeId { get; init; }

    /// <summary>The ARN of another principal that can retire the grant; null if there is none.</summary>
    public string? Retirer { get; init; }

    /// <summary>Like <see cref="GranteeId"/>, for the retiring principal.</summary>
    public string? RetirerId { get; init; }

    public string? Name { get; init; }

    /// <summary>The encryption context must be exactly this one.</summary>
    public Dictionary<string, string>? ContextEquals { get; init; }

    /// <summary>The encryption context must contain all of these entries.</summary>
    public Dictionary<string, string>? ContextSubset { get; init; }

    /// <summary>The entries of its constraint of either kind; null if it has none.</summary>
    [JsonIgnore]
    public Dictionary<string, string>? RequiredContext => ContextEquals ?? ContextSubset;

    [JsonIgnore]
    public KeyName KeyName => new(Region, Key);

    [JsonIgnore]
    public string Path => $"grants/{Region}/{Key}/{Id}";
}
