using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Checks, binds and shows the principals of key policies, trust policies, backup policies and grants. Each must exist when it is named, and is bound to its
/// unique id. So nothing passes to a later user or role with the same name.
/// </summary>
public static class PrincipalBinding
{
    /// <param name="name">An account, its root, or the ARN of a user, a role or a role's session.</param>
    public static bool HasPrincipal(this IdentityRecord record, string name) =>
        record.Accounts.Any(account => name == account || Partitions.ToStored(name) == $"arn:aws:iam::{account}:root") || record.IdOf(name) is not null;

    /// <summary>
    /// Returns the unique id that callers have as a user, a role or a role's session. Returns null if it does not exist or is an account.
    /// Every session name is accepted if its role exists.
    /// </summary>
    public static string? IdOf(this IdentityRecord record, string arn)
    {
        // Comparing the name first saves building the ARN of every user and role.
        var stored = Partitions.ToStored(arn);
        return record.Users.FirstOrDefault(user => stored.EndsWith(user.Name, StringComparison.Ordinal) && user.Arn == stored)?.Id
            ?? record.AllRoles().FirstOrDefault(role => stored.EndsWith(role.Name, StringComparison.Ordinal) && role.Arn == stored)?.Id
            ?? IdOfSession(record, stored);
    }

    // Returns ROLE-ID:SESSION for arn:aws:sts::ACCOUNT:assumed-role/ROLE/SESSION. Null if there is no such role.
    private static string? IdOfSession(IdentityRecord record, string arn)
    {
        if (arn.Split('/') is not [var prefix, var roleName, { Length: > 0 } session])
        {
            return null;
        }

        var assumed = Array.Find(record.AllRoles(), role => role.Name == roleName && prefix == $"arn:aws:sts::{role.Account}:assumed-role");
        return assumed is null ? null : $"{assumed.Id}:{session}";
    }

    /// <summary>Returns the unique ids of the users and roles among the principals, by ARN.</summary>
    /// <exception cref="PolicyException">A principal does not exist.</exception>
    public static Dictionary<string, string> Bind(this IdentityRecord record, IEnumerable<string> principals)
    {
        string[] names = [.. principals.Distinct()];
        if (Array.FindAll(names, name => !record.HasPrincipal(name)) is [_, ..] unknown)
        {
            throw new PolicyException(
                $"These principals do not exist: {string.Join(", ", unknown)}. Create them first, and write each ARN with its path. Groups and patterns are not principals."
            );
        }

        return names.Where(name => !IsAccount(name)).ToDictionary(name => name, name => record.IdOf(name)!);
    }

    /// <summary>Whether a principal is an account's number or its root.</summary>
    public static bool IsAccount(string name)
    {
        var accountId = name.Split(':') is ["arn", _, "iam", "", var ofRoot, "root"] ? ofRoot : name;
        return IdentityChanges.IsAccount(accountId);
    }

    /// <summary>Returns the id to which a principal was bound, if no user or role has it any more. Otherwise returns null.</summary>
    public static string? IdIfDeleted(this IdentityRecord record, string arn, string? boundId) =>
        boundId is null || boundId == record.IdOf(arn) ? null : boundId;

    /// <summary>Lists the deleted users and roles in a stored policy. Clients see them as unique ids.</summary>
    /// <remarks>A new version of the policy may contain these ids, so that a client can read and save it.</remarks>
    public static IEnumerable<(string Written, string Id)> FindDeleted(
        this IdentityRecord record,
        ResourcePolicy stored,
        IReadOnlyDictionary<string, string>? ids
    ) =>
        from name in stored.Principals
        let id = IsUniqueId(name) ? name : record.IdIfDeleted(name, ids?.GetValueOrDefault(name))
        where id is not null
        select (name, id);

    /// <summary>Returns a policy with principals as it is shown to users. Deleted users and roles are shown by their unique id.</summary>
    /// <param name="ids">The unique ids when the policy was set, by ARN.</param>
    /// <param name="region">The region of the client that reads the policy. An account's number is shown as the ARN of its root there.</param>
    public static string Show(this IdentityRecord record, string policy, IReadOnlyDictionary<string, string>? ids, string region = "") =>
        PrincipalText.Replace(policy, name =>
            IdentityChanges.IsAccount(name)
                ? Partitions.ToShown($"arn:aws:iam::{name}:root", region)
                : record.IdIfDeleted(name, ids?.GetValueOrDefault(Partitions.ToStored(name)))
        );

    /// <summary>Lists the users and roles that an earlier release has stored without an id.</summary>
    public static IEnumerable<string> FindUnbound(ResourcePolicy stored, IReadOnlyDictionary<string, string>? ids) =>
        stored.Principals.Where(name => !IsAccount(name) && !IsUniqueId(name) && ids?.ContainsKey(name) != true);

    /// <summary>Stops trusting principals that were stored without an id and no longer exist.</summary>
    /// <remarks>Call this before a user or role is created, so that it inherits no trust by its name.</remarks>
    internal static IdentityRecord DistrustMissingPrincipals(this IdentityRecord record)
    {
        foreach (var role in record.AllRoles())
        {
            var missing = FindUnbound(ResourcePolicy.ParseTrust(role.Trust), role.TrustedIds).Where(name => !record.HasPrincipal(name));
            if (missing.Except(role.NoLongerTrusted ?? []).ToArrayOrNull() is { } newlyMissing)
            {
                record = record.With(role with { NoLongerTrusted = [.. role.NoLongerTrusted ?? [], .. newlyMissing] });
            }
        }

        return record;
    }

    // The unique ids of users begin with AIDA, and those of roles with AROA.
    private static bool IsUniqueId(string name) => name.StartsWith("AIDA", StringComparison.Ordinal) || name.StartsWith("AROA", StringComparison.Ordinal);
}
