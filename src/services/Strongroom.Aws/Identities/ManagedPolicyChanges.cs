using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>The changes of managed policies, their versions and their attachments. The limits are AWS's.</summary>
public static class ManagedPolicyChanges
{
    private const int MaxPolicies = 1500;
    private const int MaxVersions = 5;
    private const int MaxDocumentLength = 6144;
    private const int MaxAttached = 20;

    public static ManagedPolicy[] AllManagedPolicies(this IdentityRecord record) => record.ManagedPolicies ?? [];

    /// <summary>Returns the inline policies, and then the attached ones. The name of an attached policy is its ARN.</summary>
    public static IEnumerable<UserPolicy> PoliciesOf(this IdentityRecord record, IPolicyHolder holder) =>
        holder.Policies.Concat((holder.Attached ?? []).Select(arn => new UserPolicy(arn, record.FindManagedPolicy(holder.Account, arn).Document)));

    // Comparing the name first saves building the ARN of every policy.
    internal static ManagedPolicy FindManagedPolicy(this IdentityRecord record, string account, string arn) =>
        Array.Find(record.AllManagedPolicies(), policy =>
            policy.Account == account && arn.EndsWith(policy.Name, StringComparison.Ordinal) && policy.Arn == Partitions.ToStored(arn)
        )
        ?? throw IdentityException.Missing(
            arn.Contains("::aws:", StringComparison.Ordinal)
                ? $"Strongroom does not have AWS's own policies, such as {arn}. Create a policy with the permissions that you need."
                : $"The policy {arn} cannot be found in account {account}."
        );

    internal static IEnumerable<IPolicyHolder> HoldersOf(this IdentityRecord record, string arn) =>
        record.Holders().Where(holder => holder.Attached?.Contains(arn) == true);

    /// <summary>Returns a policy that still needs its first version.</summary>
    internal static ManagedPolicy NewManagedPolicy(this IdentityRecord record, string account, string name, DateTimeOffset now)
    {
        if (record.AllManagedPolicies().Any(other => other.Account == account && other.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            throw IdentityException.Exists($"A policy called {name} already exists.");
        }

        if (record.AllManagedPolicies().Length >= MaxPolicies)
        {
            throw IdentityException.Limit($"There are already {MaxPolicies} managed policies, which is the maximum.");
        }

        return new ManagedPolicy(account, name, UniqueId.Generate("ANPA"), now, Versions: [], DefaultVersion: "", LastVersion: 0);
    }

    internal static IdentityRecord WithoutManagedPolicy(this IdentityRecord record, ManagedPolicy policy)
    {
        if (record.HoldersOf(policy.Arn).Any())
        {
            throw IdentityException.InUse("Cannot delete a policy attached to entities. Detach it first.");
        }

        if (policy.Versions.Length > 1)
        {
            throw IdentityException.InUse("This policy has more than one version. Delete all versions except the default one first.");
        }

        var remaining = record.AllManagedPolicies().Where(other => other.Id != policy.Id);
        return record with { ManagedPolicies = remaining.ToArrayOrNull() };
    }

    internal static ManagedPolicy WithVersion(this ManagedPolicy policy, string document, bool isDefault, DateTimeOffset now)
    {
        if (ResourcePolicy.LengthOf(document) > MaxDocumentLength)
        {
            throw IdentityException.Limit($"A managed policy can have up to {MaxDocumentLength} characters, white space not counted. Split it.");
        }

        IdentityChanges.CheckPolicy(new UserPolicy(policy.Name, document));
        var version = new PolicyVersion($"v{policy.LastVersion + 1}", document, now);
        if (policy.Versions.Length >= MaxVersions)
        {
            throw IdentityException.Limit($"A managed policy can have up to {MaxVersions} versions. Delete one first.");
        }

        return policy with
        {
            Versions = [.. policy.Versions, version],
            LastVersion = policy.LastVersion + 1,
            DefaultVersion = isDefault ? version.Id : policy.DefaultVersion,
        };
    }

    internal static ManagedPolicy WithoutVersion(this ManagedPolicy policy, string id)
    {
        if (id == policy.DefaultVersion)
        {
            throw IdentityException.InUse("Cannot delete the default version of a policy.");
        }

        var versions = policy.Versions.Except([policy.FindVersion(id)]);
        return policy with { Versions = [.. versions] };
    }

    internal static IdentityRecord Attach(this IdentityRecord record, IPolicyHolder holder, ManagedPolicy policy)
    {
        var arns = (holder.Attached ?? []).Union([policy.Arn]).ToArray();
        if (arns.Length > MaxAttached)
        {
            throw IdentityException.Limit($"{holder.Name} already has {MaxAttached} attached policies, which is the maximum.");
        }

        return record.WithAttached(holder, arns);
    }

    internal static IdentityRecord Detach(this IdentityRecord record, IPolicyHolder holder, ManagedPolicy policy) =>
        holder.Attached?.Contains(policy.Arn) == true
            ? record.WithAttached(holder, holder.Attached.Except([policy.Arn]).ToArrayOrNull())
            : throw IdentityException.Missing($"The policy {policy.Arn} is not attached to {holder.Name}.");
}
