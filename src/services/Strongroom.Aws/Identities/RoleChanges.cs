using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>Administrators' changes to roles and groups. Each function returns a changed record.</summary>
public static class RoleChanges
{
    private const int MaxRoles = 1000;
    private const int MaxGroups = 300;
    private const int MinSession = 3600;
    private const int MaxSession = 43200;

    public static Role[] AllRoles(this IdentityRecord record) => record.Roles ?? [];

    public static Group[] AllGroups(this IdentityRecord record) => record.Groups ?? [];

    public static Role FindRole(this IdentityRecord record, string account, string name) =>
        Array.Find(record.AllRoles(), role => role.Account == account && role.Name == name)
        ?? throw IdentityException.Missing($"The role with name {name} cannot be found in account {account}.");

    public static Group FindGroup(this IdentityRecord record, string account, string name) =>
        Array.Find(record.AllGroups(), group => group.Account == account && group.Name == name)
        ?? throw IdentityException.Missing($"The group with name {name} cannot be found in account {account}.");

    /// <param name="maxSession">Maximum duration of a session, in seconds.</param>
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

        var created = new Role(account, name, UniqueId.Generate("AROA"), now, trust, [], maxSession) { Path = IdentityChanges.CheckPath(path) };

        // The new role is added before its trust policy is bound, because a role may trust itself.
        var cleaned = record.DistrustMissingPrincipals();
        var bound = record.With(created).WithBoundTrust(created, exempt: []);
        return cleaned.With(bound);
    }

    /// <summary>Changes a role's trust policy and the maximum duration of its sessions. Existing sessions continue.</summary>
    /// <remarks>Null leaves a value unchanged. The duration is in seconds.</remarks>
    public static IdentityRecord WithTrust(this IdentityRecord record, Role role, string? trust, int? maxSession)
    {
        var changed = role with { LongestSession = maxSession ?? role.LongestSession };
        var deleted = record.FindDeleted(ResourcePolicy.ParseTrust(role.Trust), role.TrustedIds);
        var exempt = deleted.Select(principal => principal.Id); // The new policy may keep deleted principals.
        changed = trust is null ? RequireValidDuration(changed) : record.WithBoundTrust(changed with { Trust = trust }, exempt);
        return record.With(changed);
    }

    /// <inheritdoc cref="StatementCheck.FindOutdated" path="/summary"/>
    public static IEnumerable<string> FindOutdatedTrust(this IdentityRecord record, Role role)
    {
        var trust = ResourcePolicy.ParseTrust(role.Trust);
        var unbound =
            from name in PrincipalBinding.FindUnbound(trust, role.TrustedIds)
            let isAdmitted = record.HasPrincipal(name) && role.NoLongerTrusted?.Contains(name) != true
            select isAdmitted
                ? $"{name} was stored without its unique id, so it may not be the principal that was meant"
                : $"{name} did not exist, so no Allow for it applies, and a Deny may miss the principal that was meant";
        var exempt = trust.Principals.Where(name => !PrincipalBinding.IsAccount(name));
        return unbound.Concat(StatementCheck.FindOutdated(trust.Statements, () => record.BindTrust(role, exempt)));
    }

    internal static IEnumerable<string> FindUnknownProviders(this IdentityRecord record, ResourcePolicy trust) =>
        trust.Providers.Except(record.AllProviders().Select(provider => provider.Arn));

    public static IdentityRecord WithoutRole(this IdentityRecord record, Role role) =>
        record with
        {
            Roles = [.. record.AllRoles().Where(other => other != role)],
        };

    public static IdentityRecord WithPolicies(this IdentityRecord record, Role role, UserPolicy[] policies) => record.With(role with { Policies = policies });

    public static IdentityRecord WithGroup(this IdentityRecord record, string account, string name)
    {
        IdentityChanges.CheckName(name, "group");
        if (record.AllGroups().Any(group => group.Account == account && group.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw IdentityException.Exists($"Group with name {name} already exists.");
        }

        if (record.AllGroups().Length == MaxGroups)
        {
            throw IdentityException.Limit($"There are already {MaxGroups} groups, which is the maximum.");
        }

        return record.With(new Group(account, name, [], []));
    }

    public static IdentityRecord WithoutGroup(this IdentityRecord record, Group group) =>
        record with
        {
            Groups = [.. record.AllGroups().Where(other => other != group)],
        };

    // Returns the role with the unique ids of the principals in its new trust policy. Exempt ones need not exist.
    private static Role WithBoundTrust(this IdentityRecord record, Role role, IEnumerable<string> exempt)
    {
        try
        {
            return RequireValidDuration(role) with { TrustedIds = record.BindTrust(role, exempt), HasCurrentTrust = true, NoLongerTrusted = null };
        }
        catch (PolicyException malformed)
        {
            throw IdentityException.Malformed($"The trust policy is not valid: {malformed.Message}", malformed);
        }
    }

    // Validates the trust policy, and returns the unique ids of its principals by ARN. Exempt ones need not exist.
    private static Dictionary<string, string> BindTrust(this IdentityRecord record, Role role, IEnumerable<string> exempt)
    {
        var trust = ResourcePolicy.ParseNewTrust(role.Trust);
        if (trust.Providers.FirstOrDefault(arn => arn.Split(':')[4] != role.Account) is { } foreign)
        {
            throw new PolicyException($"{foreign} is in another account. Register the issuer in the role's account, {role.Account}.");
        }

        try
        {
            // An Allow may name a provider before it is registered, because its URL will mean the same issuer later.
            // A Deny may not, so Bind gets those providers and refuses them.
            var unregisteredInDenials = record.FindUnknownProviders(trust).Intersect(trust.PrincipalsInDenials);
            return record.Bind(trust.Principals.Except(exempt).Concat(unregisteredInDenials));
        }
        catch (PolicyException unknown)
        {
            // Terraform retries after a message with this prefix, until it has created the principal.
            throw new PolicyException($"Invalid principal in policy. {unknown.Message}", unknown);
        }
    }

    private static Role RequireValidDuration(Role role) =>
        role.LongestSession is >= MinSession and <= MaxSession
            ? role
            : throw IdentityException.Invalid($"A role's maximum session duration must be {MinSession} to {MaxSession} seconds.");
}
