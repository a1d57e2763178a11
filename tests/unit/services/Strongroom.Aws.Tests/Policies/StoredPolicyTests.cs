using Strongroom.Aws.Policies;
using Strongroom.Files;

namespace Strongroom.Aws.Tests.Policies;

/// <summary>An upgrade never makes a stored policy allow more.</summary>
public sealed class StoredPolicyTests
{
    private static readonly string[] Texts = ["dev", "pr\u00e9", "pre\u0301", "K8S", "\u212a8S"],
        Keys = ["idp:groups", "aws:TagKeys", "aws:RequestTag/a", "kms:EncryptionContext:a"],
        Quantifiers = ["", "ForAnyValue:", "ForAllValues:"];

    [Fact]
    public void Policy_allows_no_more_than_in_release_0_9()
    {
        var lists = (from first in Texts from second in Texts select new[] { first, second }.Distinct().ToArray())
            .Append([])
            .ToArray();
        var rules =
            from key in Keys
            from quantifier in Quantifiers
            from isNegated in (bool[])[false, true]
            from wanted in Texts
            select new Rule(key, quantifier, isNegated, wanted);

        // Statements combine by "any Allow and no Deny", and conditions by "all". So it is enough that no single condition gives way.
        Assert.All(rules, rule =>
        {
            var (allow, deny) = (rule.Parse("Allow"), rule.Parse("Deny"));
            foreach (var values in lists)
            {
                Assert.True(rule.Decide(allow, values) != Decision.Allowed || rule.AllowedBefore(values));
                Assert.Equal(rule.HeldBefore(values, isDenial: true, TypedText.Normalize), rule.Decide(deny, values) == Decision.Denied);
            }
        });
    }

    [Theory]
    [InlineData(true, "contractors", "contractors dev", "dev ops", "ForAllValues:StringNotEquals")]
    [InlineData(false, "pr\u00e9prod", "pre\u0301prod", "pr\u00e9prod", "^$")]
    [InlineData(false, "pre\u0301prod", "pr\u00e9prod", "pre\u0301prod", "Unicode")]
    [InlineData(false, "PROD-K8S", "PROD-\u212a8S", "PROD-K8S", "^$")]
    public void Allow_admits_only_what_it_says(bool isNegated, string wanted, string refused, string admitted, string finding)
    {
        var rule = new Rule("idp:groups", "", isNegated, wanted);
        var policy = rule.Parse("Allow");
        Assert.True(rule.AllowedBefore(refused.Split(' ')));
        Assert.Equal((Decision.NotAllowed, Decision.Allowed), (rule.Decide(policy, refused.Split(' ')), rule.Decide(policy, admitted.Split(' '))));
        Assert.Matches(finding, string.Concat(policy.FindOutdated()));
    }

    [Theory]
    [InlineData("Allow", "Resource", "K", Decision.Allowed)]
    [InlineData("Allow", "Resource", "\u212a", Decision.NotAllowed)]
    [InlineData("Allow", "NotResource", "\u212a", Decision.NotAllowed)]
    [InlineData("Deny", "Resource", "\u212a", Decision.Denied)]
    public void Variable_in_a_resource_follows_the_same_rule(string effect, string member, string subject, Decision wanted)
    {
        var policy = Policy.Parse($$"""{"Statement":{"Effect":"{{effect}}","Action":"*","{{member}}":"arn:aws:iam::*:role/${idp:sub}"} }""");
        Assert.Equal(
            wanted,
            Policy.Decide([policy], new("iam:GetRole", "arn:aws:iam::1:role/K", new Dictionary<string, string[]> { ["idp:sub"] = [subject] }))
        );
    }

    private sealed record Rule(string Key, string Quantifier, bool IsNegated, string Wanted)
    {
        public Policy Parse(string effect) =>
            Policy.Parse(
                $$"""{"Statement":{"Effect":"{{effect}}","Action":"*","Resource":"*","Condition":{"{{Quantifier}}String{{(IsNegated ? "Not" : "")}}Equals":{"{{Key}}":"{{Wanted}}"} } } }"""
            );

        public Decision Decide(Policy policy, string[] values) =>
            Policy.Decide([policy], new("kms:Decrypt", "*", new Dictionary<string, string[]> { [Key] = values }));

        public bool AllowedBefore(string[] values) =>
            HeldBefore(values, isDenial: false, TypedText.Normalize) && (Key != "kms:EncryptionContext:a" || HeldBefore(values, isDenial: false, text => text));

        // The rule of release 0.9.
        public bool HeldBefore(string[] values, bool isDenial, Func<string, string> form)
        {
            if (values is [])
            {
                return Quantifier == "ForAllValues:" || (IsNegated && Quantifier is "");
            }

            var accepted = values.Count(value => IsNegated != (form(value) == form(Wanted)));
            var needsAll = ConditionKeys.IsNamedByClient(Key) ? !isDenial : Quantifier == "ForAllValues:";
            return needsAll ? accepted == values.Length : accepted > 0;
        }
    }
}
