using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Names the stored policies that have a statement which never applies, that would be refused now, or that are read differently now.</summary>
internal static class PolicyChecks
{
    private const int MaxShown = 20;

    /// <param name="kms">The KMS's report on its key policies. Null if the servers do not answer.</param>
    public static IEnumerable<Finding> Find(Layout layout, MaintenanceReport? kms)
    {
        var idle = SearchIdentities(layout, DescribeIdle);
        var outdated = SearchIdentities(layout, DescribeOutdated);
        return
        [
            .. ToCappedFindings(FindingKind.IdleStatement, [.. idle, .. kms?.IdleStatements ?? []], "statements never apply"),
            .. ToCappedFindings(FindingKind.OutdatedPolicy, [.. outdated, .. kms?.OutdatedPolicies ?? []], "parts of policies need a review"),
        ];

        static IEnumerable<string> DescribeIdle(IdentityRecord iam) =>
            DescribeAllPolicies(iam, policy => policy.FindIneffective(), role => role.FindIneffectiveTrust());

        static IEnumerable<string> DescribeOutdated(IdentityRecord iam) =>
            DescribeAllPolicies(iam, policy => policy.FindOutdated(), iam.FindOutdatedTrust).Concat(CheckProviders(iam));
    }

    public static IEnumerable<Finding> FindInBackups(Layout layout)
    {
        var outdated = ApiFile
            .ReadFrom(layout)
            .Backups.Where(backup => backup is { Policy: not null, IsDeleted: false })
            .SelectMany(FindOutdated, (backup, problem) => $"the policy of {backup.Arn}: {problem}");
        return ToCappedFindings(FindingKind.OutdatedPolicy, [.. outdated], "parts of backup policies need a review");
    }

    private static IEnumerable<string> FindOutdated(BackupEntry backup)
    {
        try
        {
            var policy = ResourcePolicy.ParseAboutItself(backup.Policy!, BackupEntry.MaxPolicyLength);
            var unbound = PrincipalBinding
                .FindUnbound(policy, backup.PolicyIds)
                .Select(name => $"{name} was stored without its unique id, so the name gives no access to a user or role that is newer than the backup");
            return unbound.Concat(policy.FindOutdated("cloudhsm"));
        }
        catch (PolicyException malformed)
        {
            return [$"it shares the backup with nobody, because it is not valid: {malformed.Message.TrimEnd('.')}"];
        }
    }

    private static IEnumerable<Finding> ToCappedFindings(FindingKind kind, string[] texts, string overflowText)
    {
        string[] overflow = texts.Length > MaxShown ? [$"at least {texts.Length - MaxShown} more {overflowText}"] : [];
        return texts.Take(MaxShown).Concat(overflow).Select(text => new Finding(kind, "policies", Printable.Text(text)));
    }

    private static string[] SearchIdentities(Layout layout, Func<IdentityRecord, IEnumerable<string>> find)
    {
        try
        {
            var endpoint = new EndpointFiles(layout);
            return endpoint.Exist ? [.. find(endpoint.Identities.Read().Record)] : [];
        }
        catch (Exception unreadable) when (unreadable is IdentityException or PolicyException or IOException or UnauthorizedAccessException)
        {
            return []; // The endpoint's state has the cause.
        }
    }

    private static IEnumerable<string> DescribeAllPolicies(
        IdentityRecord identities,
        Func<Policy, IEnumerable<string>> findPolicyProblems,
        Func<Aws.Identities.Role, IEnumerable<string>> findTrustProblems
    )
    {
        return
        [
            .. identities.Users.SelectMany(user => DescribePolicies(user.Arn, user.Policies)),
            .. identities.AllGroups().SelectMany(group => DescribePolicies($"the group {group.Name}", group.Policies)),
            .. identities.AllRoles().SelectMany(role => DescribePolicies(role.Arn, role.Policies)),
            .. identities.AllManagedPolicies().SelectMany(policy => DescribePolicies($"the account {policy.Account}", [new(policy.Name, policy.Document)])),
            .. identities.AllRoles().SelectMany(findTrustProblems, (role, problem) => $"the trust policy of {role.Arn}: {problem}"),
        ];

        IEnumerable<string> DescribePolicies(string owner, UserPolicy[] policies) =>
            policies.SelectMany(
                policy => findPolicyProblems(Policy.Parse(policy.Document)),
                (policy, problem) => $"the policy {policy.Name} of {owner}: {problem}"
            );
    }

    private static IEnumerable<string> CheckProviders(IdentityRecord identities) =>
        from provider in identities.AllProviders()
        where !provider.ChecksAzp
        select $"{provider.Arn} does not check the claim azp until you repeat `strongroom iam oidc-provider create`. If its tokens have azp, name that value as an audience";
}
