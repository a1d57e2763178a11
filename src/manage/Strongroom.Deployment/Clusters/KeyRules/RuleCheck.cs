using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>Compares keys with their rules. <see cref="ClusterKeyList"/> and <see cref="KmsKeyList"/> provide the keys.</summary>
public static class RuleCheck
{
    private const int TwoApprovers = 2;

    /// <summary>Checks the keys of a cluster, and its quorum. Without a quorum, one admin could reset the passwords of a key's approvers.</summary>
    public static IReadOnlyList<RuleFinding> CheckCluster(
        KeyRuleFile rules,
        string cluster,
        GetQuorumSettingsReply quorum,
        IEnumerable<KeyFacts> keys,
        DateTimeOffset now
    )
    {
        if (rules.FindClusterRule(cluster) is not { } rule)
        {
            return [];
        }

        (string Name, ulong Approvals)[] services = [("user", quorum.User), ("quorum", quorum.Quorum), ("cluster", quorum.Cluster)];
        var quorumFindings =
            from service in services
            where rule.SecondApprover && service.Approvals < TwoApprovers
            let reason = $"the quorum service {service.Name} needs only one admin"
            select new RuleFinding(cluster, Key: null, KeyRule.SecondApproverName, IsViolation: true, reason);
        return [.. quorumFindings, .. keys.SelectMany(key => CheckKey(rule, key, now))];
    }

    public static IReadOnlyList<RuleFinding> CheckAccounts(KeyRuleFile rules, IEnumerable<KeyFacts> keys, DateTimeOffset now) =>
        [.. keys.SelectMany(key => rules.FindAccountRule(key.Scope) is { } rule ? CheckKey(rule, key, now) : [])];

    private static IEnumerable<RuleFinding> CheckKey(KeyRule rule, KeyFacts key, DateTimeOffset now)
    {
        if (rule.Except.Contains(key.Id))
        {
            yield break;
        }

        if (rule.RotateWithinDays is { } days && !key.IsRetired)
        {
            if (key.MaterialSince is not { } since)
            {
                yield return Unknown(KeyRule.RotationName, "the logs do not contain its creation");
            }
            else if (now - since > TimeSpan.FromDays(days))
            {
                var reason = $"its material is {Plural.Of((now - since).Days, "day")} old, and the limit is {days}";
                yield return Violation(KeyRule.RotationName, reason);
            }
        }

        if (rule.NonExtractable && key.IsExtractable is null)
        {
            yield return Unknown(KeyRule.NonExtractableName, "it is stored in an external key store");
        }

        if (rule.NonExtractable && key.IsExtractable == true)
        {
            var isKmsKey = key.Owner is null;
            var reason = isKmsKey ? "its material was imported, so a copy can exist elsewhere" : "it is extractable";
            yield return Violation(KeyRule.NonExtractableName, reason);
        }

        if (rule.SecondApprover && key.Approvals < TwoApprovers)
        {
            yield return Violation(KeyRule.SecondApproverName, "its owner can manage it without approvals");
        }

        RuleFinding Violation(string name, string reason) => new(key.Scope, key, name, IsViolation: true, reason);

        RuleFinding Unknown(string name, string reason) => new(key.Scope, key, name, IsViolation: false, key.Refusal ?? reason);
    }
}
