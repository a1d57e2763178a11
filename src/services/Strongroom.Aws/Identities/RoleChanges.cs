using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>The changes that administrators can make to roles and groups. Each function returns a changed record.</summary>
public static class RoleChanges
{
    private const int MaxRoles = 1000,
        MaxGroups = 300;
    private const int MinSession = 3600,
        MaxSession = 43200;

    /// <summary>Returns all roles of the deployment.</summary>
    public static Role[] AllRoles(this IdentityRecord record) => record.Roles ?? [];

    /// <summary>Returns all groups of the deployment.</summary>
    public static Group[] AllGroups(this IdentityRecord record) => record.Groups ?? [];

    /// <summary>Whether a principal in a policy exists.</summary>
    /// <param name="name">An account, its root, or the ARN of a user, a role or a role's session.</param>
    public static bool HasPrincipal(this IdentityRecord record, string name) =>
        record.Accounts.Any(account => name == account || Partitions.Stored(name) == $"arn:aws:iam::{account}:root") || record.IdOf(name) is not null;

    /// <summary>
    /// Returns the unique id that callers have as a user, a role or a role's session. Returns null if it does not exist or is an account.
    /// Every session name is accepted if its role exists.
    /// </summary>
    /// <param name="arn">ARN of the user, role or session.</param>
    public static string? IdOf(this IdentityRecord record, string arn)
    {
        var stored = Partitions.Stored(arn);
        return record.Users.FirstOrDefault(user => user.Arn == stored)?.Id
            ?? record.AllRoles().FirstOrDefault(role => role.Arn == stored)?.Id
            ?? (
                stored.Split('/') is [var type, var name, { Length: > 0 } session]
                && record.AllRoles().FirstOrDefault(role => role.Name == name && type == $"arn:aws:sts::{role.Account}:assumed-role") is { } taken
                    ? $"{taken.Id}:{session}"
                    : null
            );
    }

    /// <summary>Returns the unique ids of the users and roles in a policy, by ARN. For <see cref="ResourcePolicy.With"/>.</summary>
    public static Dictionary<string, string> IdsOf(this IdentityRecord record, ResourcePolicy policy) =>
        policy.Principals.Select(name => (name, Id: record.IdOf(name))).Where(one => one.Id is not null).ToDictionary(one => one.name, one => one.Id!);

    public static Role FindRole(this IdentityRecord record, string account, string name) =>
        Array.Find(record.AllRoles(), role => role.Account == account && role.Name == name)
        ?? throw IdentityException.Missing($"The role with name {name} cannot be found in account {account}.");

    public static Group FindGroup(this IdentityRecord record, string account, string name) =>
        Array.Find(record.AllGroups(), group => group.Account == account && group.Name == name)
        ?? throw IdentityException.Missing($"The group with name {name} cannot be found in account {account}.");

    /// <param name="trust">The trust policy. It has principals.</param>
    /// <param name="maxSession">Maximum duration of a session, in seconds.</param>
    /// <param name="path">The path in the role's ARN, such as /service-role/.</param>
    public static IdentityRecord WithRole(
        this IdentityRecord record,
        string account,
        string name,
        string trust,
        int maxSession,
        DateTimeOffset now,
        string path = "/"
    )
    {
        IdentityChanges.CheckName(name, "role");
        if (record.AllRoles().Any(role => role.Account == account && role.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw IdentityException.Exists($"Role with name {name} already exists.");
        }

        if (record.AllRoles().Length == MaxRoles)
        {
            throw IdentityException.Limit($"There are already {MaxRoles} roles, which is the maximum.");
        }

        return record with
        {
            Roles =
            [
                .. record.AllRoles(),
                record.Trusting(new Role(account, name, UniqueId.Of("AROA"), now, trust, [], maxSession) { Path = IdentityChanges.CheckPath(path) }),
            ],
        };
    }

    /// <summary>Changes a role's trust policy and the maximum duration of its sessions. Existing sessions continue.</summary>
    /// <param name="trust">The new trust policy. Null leaves it unchanged.</param>
    /// <param name="maxSession">In seconds. Null leaves it unchanged.</param>
    public static IdentityRecord WithTrust(this IdentityRecord record, Role role, string? trust, int? maxSession)
    {
        var changed = role with { LongestSession = maxSession ?? role.LongestSession };
        changed = trust is null ? Checked(changed) : record.Trusting(changed with { Trust = trust });
        return record with { Roles = [.. record.AllRoles().Select(other => other == role ? changed : other)] };
    }

    /// <summary>Returns a policy with principals as it is shown to users. Deleted users and roles are shown by their unique id.</summary>
    /// <param name="policy">The policy in JSON, as it was given.</param>
    /// <param name="ids">The unique ids when the policy was set, by ARN.</param>
    /// <param name="region">The region of the client that reads the policy. An account's number is shown as the ARN of its root there.</param>
    public static string Show(this IdentityRecord record, string policy, IReadOnlyDictionary<string, string>? ids, string region = "") =>
        PrincipalText.Replace(policy, name => IdentityChanges.IsAccount(name) ? Partitions.Shown($"arn:aws:iam::{name}:root", region)
            : ids?.GetValueOrDefault(Partitions.Stored(name)) is { } id && id != record.IdOf(name) ? id
            : null);

    public static IdentityRecord WithoutRole(this IdentityRecord record, Role role) =>
        record with
        {
            Roles = [.. record.AllRoles().Where(other => other != role)],
        };

    public static IdentityRecord WithPolicies(this IdentityRecord record, Role role, UserPolicy[] policies) =>
        record with
        {
            Roles = [.. record.AllRoles().Select(other => other == role ? role with { Policies = policies } : other)],
        };

    public static IdentityRecord WithGroup(this IdentityRecord record, string account, string name)
    {
        IdentityChanges.CheckName(name, "group");
        return record.AllGroups().Any(group => group.Account == account && group.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                ? throw IdentityException.Exists($"Group with name {name} already exists.")
            : record.AllGroups().Length == MaxGroups ? throw IdentityException.Limit($"There are already {MaxGroups} groups, which is the maximum.")
            : record with { Groups = [.. record.AllGroups(), new Group(account, name, [], [])] };
    }

    public static IdentityRecord WithoutGroup(this IdentityRecord record, Group group) =>
        record with
        {
            Groups = [.. record.AllGroups().Where(other => other != group)],
        };

    /// <summary>Replaces a group.</summary>
    public static IdentityRecord With(this IdentityRecord record, Group old, Group changed) =>
        record with
        {
            Groups = [.. record.AllGroups().Select(group => group == old ? changed : group)],
        };

    // Returns the role with the unique ids of the principals in its new trust policy.
    private static Role Trusting(this IdentityRecord record, Role role)
    {
        try
        {
            var trust = ResourcePolicy.ParseNewTrust(role.Trust);
            return trust.Providers.FirstOrDefault(arn => arn.Split(':')[4] != role.Account) is { } foreign
                ? throw new PolicyException($"{foreign} is in another account. Register the issuer in the role's account, {role.Account}.")
                : Checked(role) with
                {
                    TrustedIds = record.IdsOf(trust),
                    HasCurrentTrust = true,
                };
        }
        catch (PolicyException malformed)
        {
            throw IdentityException.Malformed($"The trust policy is not valid: {malformed.Message}", malformed);
        }
    }

    private static Role Checked(Role role) =>
        role.LongestSession is >= MinSession and <= MaxSession
            ? role
            : throw IdentityException.Invalid($"A role's maximum session duration must be {MinSession} to {MaxSession} seconds.");
}
