namespace Strongroom.Aws.Identities;

/// <summary>All accounts, users, roles and groups of a deployment. Immutable: each change returns a new record.</summary>
/// <param name="Accounts">12 digits each. The first account is used by commands that name none.</param>
/// <param name="Users">The users of all accounts.</param>
/// <param name="Roles">The roles of all accounts. Null if there are none yet.</param>
/// <param name="Groups">The groups of all accounts. Null if there are none yet.</param>
public sealed record IdentityRecord(int Format, string[] Accounts, User[] Users, Role[]? Roles = null, Group[]? Groups = null)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;
}
