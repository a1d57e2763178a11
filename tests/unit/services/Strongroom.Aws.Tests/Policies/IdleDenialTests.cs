using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

/// <summary>The checks of a new Deny agree with the code that decides requests.</summary>
public sealed class IdleDenialTests
{
    private const string Iam = "arn:aws:iam::000000000001:",
        Kms = "arn:aws:kms:xx-central-1:000000000001:",
        Key = Kms + "key/1234abcd-12ab-34cd-56ef-1234567890ab",
        OtherKey = Kms + "key/9999abcd-12ab-34cd-56ef-1234567890ab";

    private static readonly string[] Comparisons =
    [
        "StringEquals",
        "StringEqualsIgnoreCase",
        "StringLike",
        "ArnLike",
        "StringNotEquals",
        "ForAnyValue:StringLike",
    ];

    [Fact]
    public void Each_key_refuses_an_impossible_value_unless_it_has_free_text()
    {
        string[] free = ["aws:Referer", "aws:TagKeys", "aws:UserAgent", "kms:EncryptionContextKeys", "sts:ExternalId", "sts:TransitiveTagKeys"];
        var keys = ConditionKeys.SupportedKeysText.Split(", ").Where(key => !ConditionKeys.IsAlwaysAbsent(key) && !ConditionKeys.IsNamedByClient(key));

        Assert.All(keys, key =>
        {
            Assert.Equal(free.Contains(key), IsAccepted(Deny("StringEquals", key, "no such value")));
            Assert.True(IsAccepted(Deny("StringLike", key, "*")));
        });
    }

    [Theory]
    [InlineData("aws:PrincipalArn", Iam + "role/job", "arn:aws:sts::000000000001:assumed-role/job/job")]
    [InlineData("aws:PrincipalArn", Iam + "user/a/b/c", Iam + "group/apps")]
    [InlineData("aws:PrincipalArn", Iam + "role/a*/b", Iam + "role/*")]
    [InlineData("aws:userid", "AROAABC:job", "AROAABC")]
    [InlineData("aws:SourceIp", "10.0.0.1", "10.0.0.0/8")]
    [InlineData("kms:ResourceAliases", "alias/pay", "pay")]
    [InlineData("kms:RequestAlias", "alias/a/b", Kms + "alias/pay")]
    [InlineData("kms:GrantOperations", "Decrypt", "kms:Decrypt")]
    [InlineData("kms:MultiRegion", "true", "True")]
    public void Deny_is_accepted_when_it_matches_a_real_value(string key, string real, string impossible)
    {
        var request = new PolicyRequest("kms:CreateGrant", Key, new Dictionary<string, string[]> { [key] = [real] });
        var patterns = Enumerable.Range(0, real.Length).SelectMany(at => new[] { real[..at] + "*", "*" + real[at..], real.Remove(at, 1).Insert(at, "?") });
        string[] texts = [real, real.ToUpperInvariant(), impossible, .. patterns];
        var policies = texts.SelectMany(_ => Comparisons, (text, comparison) => Deny(comparison, key, text));

        Assert.All(policies.Where(policy => Policy.Decide([policy], request) == Decision.Denied), policy => policy.RequireValidAsNew());
        Assert.False(IsAccepted(Deny("StringEquals", key, impossible)));
    }

    [Theory]
    [InlineData("'Resource':['" + Key + "','" + Kms + "alias/pay']")]
    [InlineData("'Resource':'" + Kms + "key/pay'")]
    [InlineData("'Resource':'*','Condition':{'StringEquals':{'aws:username':'a'},'StringLike':{'aws:username':'b*'}}")]
    public void Deny_is_refused_also_beside_an_action_of_another_service(string members) =>
        Assert.False(IsAccepted(Policy.Parse(Document($"'Action':['kms:Encrypt','s3:GetObject'],{members}"))));

    [Theory]
    [InlineData("Resource")]
    [InlineData("NotResource")]
    public void Deny_of_a_key_is_accepted_exactly_when_it_applies_to_that_key(string member)
    {
        string[] arns = [Key, OtherKey, Kms + "alias/pay", Kms + "key/pay", Key.Replace("central", "west", StringComparison.Ordinal)];
        var resources = arns.SelectMany(arn => Enumerable.Range(0, arn.Length).Select(at => arn[..at] + "*").Append(arn));

        Assert.All(resources, resource =>
        {
            var policy = ResourcePolicy.Parse(Document($"'Principal':'*','Action':'kms:*','{member}':'{resource}'"), 4096);
            Assert.Equal(policy.Statements[0].AppliesTo(PolicyRequest.WithoutValues("kms:Encrypt", Key)), policy.FindMisdirectedDenial(Key) is null);
        });
    }

    [Fact]
    public void Deny_applies_with_a_warning_when_only_one_of_its_values_is_impossible()
    {
        var policy = Policy.Parse(Document("'Action':'*','Resource':'*','Condition':{'StringEquals':{'kms:RequestAlias':['alias/pay','pay']}}"));
        var request = new PolicyRequest("kms:Encrypt", Key, new Dictionary<string, string[]> { ["kms:RequestAlias"] = ["alias/pay"] });

        Assert.True(IsAccepted(policy));
        Assert.Equal(Decision.Denied, Policy.Decide([policy], request));
        Assert.Contains("never matches 'pay'", Assert.Single(policy.FindIneffective()), StringComparison.Ordinal);
    }

    private static string Document(string members) => ("{'Statement':{'Effect':'Deny'," + members + "}}").Replace('\'', '"');

    private static Policy Deny(string comparison, string key, string value) =>
        Policy.Parse(Document("'Action':'*','Resource':'*','Condition':{'" + comparison + "':{'" + key + "':'" + value + "'}}"));

    private static bool IsAccepted(Policy policy) => Record.Exception(policy.RequireValidAsNew) is null;
}
