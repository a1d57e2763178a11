using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>Stores each user, role and group as one of the deployment's records, with its policies and access keys.</summary>
public static class IdentityRecords
{
    private const string AllAccounts = "all";

    private static readonly RecordKind<string[]> Accounts = new("accounts", IdentityJson.Default.StringArray, _ => AllAccounts);
    private static readonly RecordKind<User> Users = new("users", IdentityJson.Default.User, user => $"{user.Account}/{user.Name}");
    private static readonly RecordKind<Role> Roles = new("roles", IdentityJson.Default.Role, role => $"{role.Account}/{role.Name}");
    private static readonly RecordKind<Group> Groups = new("groups", IdentityJson.Default.Group, group => $"{group.Account}/{group.Name}");

    /// <summary>Returns users and roles in the order of their creation. Returns null if there is no account yet.</summary>
    public static IdentityRecord? Identities(this RecordSet records) =>
        records.Find(Accounts, AllAccounts) is not { } accounts
            ? null
            : new IdentityRecord(
                IdentityRecord.CurrentFormat,
                accounts,
                [.. records.All(Users).OrderBy(user => user.Created)],
                [.. records.All(Roles).OrderBy(role => role.Created)],
                [.. records.All(Groups)]
            );

    /// <summary>Finds one user without parsing the others.</summary>
    public static User? UserOfFirstAccount(this RecordSet records, string name) =>
        records.Find(Accounts, AllAccounts) is [var first, ..] ? records.Find(Users, $"{first}/{name}") : null;

    /// <param name="identities">Null removes all.</param>
    public static RecordSet WithIdentities(this RecordSet records, IdentityRecord? identities) =>
        records
            .WithOnly(Accounts, identities is null ? [] : [identities.Accounts])
            .WithOnly(Users, identities?.Users ?? [])
            .WithOnly(Roles, identities?.Roles ?? [])
            .WithOnly(Groups, identities?.Groups ?? []);

    /// <summary>Whether another set certainly has the same identities. This takes constant time.</summary>
    public static bool SharesIdentities(this RecordSet records, RecordSet other) =>
        records.Shares(Accounts, other) && records.Shares(Users, other) && records.Shares(Roles, other) && records.Shares(Groups, other);
}
