using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>All accounts, users, roles and groups of a deployment. Each change returns a new record.</summary>
/// <param name="Accounts">12 digits each. The first account is used by commands that name none.</param>
/// <param name="Roles">The roles of all accounts. Null if there are none yet.</param>
/// <param name="Groups">The groups of all accounts. Null if there are none yet.</param>
public sealed record IdentityRecord(int Format, string[] Accounts, User[] Users, Role[]? Roles = null, Group[]? Groups = null)
{
    /// <summary>The format of the single document of release 0.1. <see cref="IdentityRecords"/> has the format of the records.</summary>
    public const int CurrentFormat = 1;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ManagedPolicy[]? ManagedPolicies { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OidcProvider[]? Providers { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ServesApi { get; init; }
}
