using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about the present keys, and about the rules that they violate.</summary>
internal sealed class PresentKeyStatements(PresentState state, LogHistory history, KeyRuleFile rules)
{
    private readonly KeyFacts[] _clusterKeys =
    [
        .. state.Keys.Select(key => key with { MaterialSince = OriginOf(history, key) is [var creation, ..] ? creation.Event.Time : null }),
    ];

    public static IEnumerable<EvidenceStatement> DescribeSessionKeys(LogHistory history)
    {
        var count = history.SessionKeys;
        var text = $"Events that created session keys, which end with their session: {count}. They are in the logs but not listed here.";
        return count == 0 ? [] : [new(text, EvidenceStatement.Logged, new JsonObject { ["session_keys"] = count })];
    }

    public IEnumerable<EvidenceStatement> DescribeAges()
    {
        foreach (var key in _clusterKeys.Concat(state.KmsKeys))
        {
            var days = (state.Time - key.MaterialSince)?.Days;
            var isKmsKey = key.Owner is null;
            var rule = isKmsKey ? rules.FindAccountRule(key.Scope) : rules.FindClusterRule(key.Scope);
            var isExempt = key.IsRetired || rule?.Except.Contains(key.Id) == true;
            var limit = isExempt ? null : rule?.RotateWithinDays;
            var facts = CreateFacts(key);
            facts["kind"] = key.Kind;
            facts["material_since"] = Period.FormatIso(key.MaterialSince);
            facts["age_days"] = days;
            facts[KeyRule.RotationName] = limit;
            facts["extractable"] = key.IsExtractable;
            facts["approvals"] = key.Approvals;
            facts["retired"] = key.IsRetired;
            var age = key.MaterialSince is { } since ? $"has material from {Period.Format(since)}. Age in days: {days}" : "has an unknown age";
            var limitNote = limit is null ? "" : $", limit: {limit}";
            var retiredNote = key.IsRetired ? " It is disabled or waits for its deletion." : "";
            var text = $"{FormatName(key)} {age}{limitNote}.{retiredNote}";
            yield return new EvidenceStatement(text, EvidenceStatement.Observed, facts, OriginOf(history, key));
        }
    }

    /// <summary>Returns the rules that apply, and then the findings. Adds accounts whose keys were not read to <paramref name="gaps"/>.</summary>
    public IEnumerable<EvidenceStatement> DescribeViolations(List<string> gaps)
    {
        var accounts = state.KmsKeys.Select(key => key.Scope).Distinct().ToList();
        if (state.KmsRegion is null && rules.Accounts.Count > 0)
        {
            gaps.Add("The rules for accounts were not checked. Add --kms, and set the AWS_* variables of an account.");
        }

        var unreadAccounts = rules.Accounts.Keys.Where(account => account != KeyRuleFile.Others).Except(accounts);
        var findings = RuleCheck
            .CheckCluster(rules, state.Cluster, state.Quorum, _clusterKeys, state.Time)
            .Concat(RuleCheck.CheckAccounts(rules, state.KmsKeys, state.Time));
        return
        [
            DescribeRule(state.Cluster, state.Cluster, rules.FindClusterRule(state.Cluster)),
            .. accounts.Select(account => DescribeRule(account, $"account {account} in {state.KmsRegion}", rules.FindAccountRule(account))),
            .. unreadAccounts.Select(account =>
                EvidenceStatement.Warning(
                    $"Account {account} has rules, but no key of this account was read.",
                    EvidenceStatement.Observed,
                    new JsonObject { ["scope"] = account, ["finding"] = "unchecked" }
                )
            ),
            .. findings.Select(DescribeFinding),
        ];
    }

    private static IReadOnlyList<AuditEntry> OriginOf(LogHistory history, KeyFacts? key) =>
        key?.Owner is null ? [] : history.OriginOf(Convert.ToUInt64(key.Id, fromBase: 16)); // Only HSM keys have owners.

    private static string FormatName(KeyFacts key) => key.Owner is null ? $"The KMS key {key.Name}" : $"The {key.Kind} {key.Id} \"{key.Name}\" of {key.Owner}";

    private static JsonObject CreateFacts(KeyFacts key) =>
        new()
        {
            ["scope"] = key.Scope,
            ["key"] = key.Id,
            ["name"] = key.Name,
            ["owner"] = key.Owner,
        };

    private static EvidenceStatement DescribeRule(string scope, string name, KeyRule? given)
    {
        var rule = given ?? new KeyRule();
        string?[] demands =
        [
            rule.RotateWithinDays is { } days ? $"rotation within {days} days" : null,
            rule.NonExtractable ? "non-extractable keys" : null,
            rule.SecondApprover ? "a second approver" : null,
        ];
        var demanded = string.Join(", ", demands.OfType<string>());
        var exempt = rule.Except.Count > 0 ? $" Exempt keys: {string.Join(", ", rule.Except)}." : "";
        return new EvidenceStatement(
            demanded.Length == 0 ? $"There are no rules for the keys of {name}." : $"The rules of {name} demand: {demanded}.{exempt}",
            EvidenceStatement.Observed,
            new JsonObject
            {
                ["scope"] = scope,
                [KeyRule.RotationName] = rule.RotateWithinDays,
                [KeyRule.NonExtractableName] = rule.NonExtractable,
                [KeyRule.SecondApproverName] = rule.SecondApprover,
                ["except"] = new JsonArray([.. rule.Except.Select(key => (JsonNode)key)]),
            }
        );
    }

    private EvidenceStatement DescribeFinding(RuleFinding finding)
    {
        var facts = finding.Key is null ? new JsonObject { ["scope"] = finding.Scope } : CreateFacts(finding.Key);
        facts["rule"] = finding.Rule;
        facts["finding"] = finding.IsViolation ? "violation" : "unchecked";
        var subject = finding.Key is null ? "The cluster" : FormatName(finding.Key);
        return EvidenceStatement.Warning(
            $"{subject} {(finding.IsViolation ? "violates" : "could not be checked for")} {finding.Rule}: {finding.Reason.TrimEnd('.')}.",
            EvidenceStatement.Observed,
            facts,
            OriginOf(history, finding.Key)
        );
    }
}
