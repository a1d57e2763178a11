using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>Stores each user, role and group as one of the deployment's records, with its policies and access keys.</summary>
/// <remarks>
/// Format 2 adds managed policies, providers, tags, paths of groups, descriptions and the IAM API. Its record of the accounts is an object instead of
/// a list. Like 0.11.0, this release writes format 1 while none of them is in use.
/// </remarks>
public static class IdentityRecords
{
    private const string AllAccounts = "all";
    private const int NewestFormat = 2;

    private static readonly RecordKind<string[]> Accounts = new("accounts", IdentityJson.Default.StringArray, _ => AllAccounts);
    private static readonly RecordKind<Head> Heads = new(Accounts.Folder, IdentityJson.Default.Head, _ => AllAccounts);
    private static readonly RecordKind<ManagedPolicy> ManagedPolicies = new("managed-policies", IdentityJson.Default.ManagedPolicy, policy => policy.Id);
    private static readonly RecordKind<OidcProvider> Providers = new("oidc-providers", IdentityJson.Default.OidcProvider, provider => provider.Id);
    private static readonly RecordKind<User> Users = new("users", IdentityJson.Default.User, user => $"{user.Account}/{user.Name}");
    private static readonly RecordKind<Role> Roles = new("roles", IdentityJson.Default.Role, role => $"{role.Account}/{role.Name}");
    private static readonly RecordKind<Group> Groups = new("groups", IdentityJson.Default.Group, group => $"{group.Account}/{group.Name}");

    /// <summary>Returns users and roles in the order of their creation. Returns null if there is no account yet.</summary>
    public static IdentityRecord? Identities(this RecordSet records)
    {
        if (HeadOf(records) is not { } head)
        {
            return null;
        }

        User[] users = [.. records.All(Users).OrderBy(user => user.Created)];
        Role[] roles = [.. records.All(Roles).OrderBy(role => role.Created)];
        return new IdentityRecord(IdentityRecord.CurrentFormat, head.Accounts, users, roles, [.. records.All(Groups)])
        {
            ManagedPolicies = records.All(ManagedPolicies).ToArrayOrNull(),
            Providers = records.All(Providers).ToArrayOrNull(),
            ServesApi = head.ServesApi,
        };
    }

    /// <summary>Finds one user without parsing the others.</summary>
    public static User? UserOfFirstAccount(this RecordSet records, string name) =>
        HeadOf(records)?.Accounts is [var first, ..] ? records.Find(Users, $"{first}/{name}") : null;

    /// <summary>Replaces all stored identities. Null removes them.</summary>
    public static RecordSet WithIdentities(this RecordSet records, IdentityRecord? identities) =>
        WithHead(records, identities)
            .WithOnly(ManagedPolicies, identities?.ManagedPolicies ?? [])
            .WithOnly(Providers, identities?.Providers ?? [])
            .WithOnly(Users, identities?.Users ?? [])
            .WithOnly(Roles, identities?.Roles ?? [])
            .WithOnly(Groups, identities?.Groups ?? []);

    /// <summary>Whether another set certainly has the same identities. This takes constant time.</summary>
    public static bool SharesIdentities(this RecordSet records, RecordSet other) =>
        records.HasSameRecords(Accounts, other)
        && records.HasSameRecords(Users, other)
        && records.HasSameRecords(Roles, other)
        && records.HasSameRecords(Groups, other)
        && records.HasSameRecords(ManagedPolicies, other)
        && records.HasSameRecords(Providers, other);

    internal static bool ServesIamApi(this RecordSet records) => HeadOf(records) is { ServesApi: true };

    // Reads the record of the accounts: a JSON object in format 2, a list in format 1. Null if there is none.
    private static Head? HeadOf(RecordSet records) =>
        records.ContentOf($"{Accounts.Folder}/{AllAccounts}") switch
        {
            null => null,
            [(byte)'{', ..] => records.Find(Heads, AllAccounts) is { Format: NewestFormat } head
                ? head
                : throw new IdentityException("The identities are stored in a newer format. Upgrade this server."),
            _ => new Head(Format: 1, records.Find(Accounts, AllAccounts)!, ServesApi: false),
        };

    // Writes the head: the record that lists the accounts. It uses format 1 if possible. Null removes it.
    private static RecordSet WithHead(RecordSet records, IdentityRecord? identities)
    {
        if (identities is null)
        {
            return records.WithOnly(Accounts, []);
        }

        return FitsFirstFormat(identities)
            ? records.With(Accounts, identities.Accounts)
            : records.With(Heads, new Head(NewestFormat, identities.Accounts, identities.ServesApi));
    }

    private static bool FitsFirstFormat(IdentityRecord identities) =>
        identities is { ServesApi: false, ManagedPolicies: null, Providers: null }
        && !identities.Holders().Any(holder => holder is { Tags: not null } or Group { Path: not null } or Role { Description: not null });

    internal sealed record Head(int Format, string[] Accounts, bool ServesApi);
}
