using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

/// <summary>Rules of AWS's policy language that are easy to miss, and the deliberate differences from them.</summary>
public sealed class PolicyRuleTests
{
    private const string Account = "000000000001",
        Key = "arn:aws:kms:xx-central-1:000000000001:key/alice";
    private static readonly Caller Alice = new(Account, "arn:aws:iam::000000000001:user/team/alice", "AIDAALICE");

    [Theory]
    [InlineData("")]
    [InlineData("\"Version\":\"2008-10-17\",")]
    public void New_policy_with_a_variable_needs_the_current_version(string version)
    {
        var document = "{" + version + """ "Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:kms:*:*:key/${aws:username}"}}""";
        Assert.Contains(
            "2012-10-17",
            Assert.Throws<IdentityException>(() => IdentityChanges.AddPolicy([], new UserPolicy("p", document), "alice")).Message,
            StringComparison.Ordinal
        );
        var ofResource =
            "{"
            + version
            + """ "Statement":{"Effect":"Deny","Principal":"*","Action":"*","Condition":{"StringEquals":{"sts:RoleSessionName":"${aws:username}"}}}}""";
        Assert.Throws<PolicyException>(() => ResourcePolicy.Parse(ofResource, 4096).RequireValidAsNew("kms"));
        Assert.Throws<PolicyException>(() => ResourcePolicy.ParseNewTrust(ofResource));

        // A policy that an earlier release has stored keeps its meaning.
        Assert.Equal(Decision.Denied, Decide(document, Alice));
    }

    [Theory]
    [InlineData("ForAllValues:StringEquals", true)]
    [InlineData("ForAllValues:StringNotEquals", true)]
    [InlineData("ForAnyValue:StringEquals", false)]
    [InlineData("ForAnyValue:StringNotEquals", false)]
    [InlineData("StringEquals", false)]
    [InlineData("StringNotEquals", true)]
    [InlineData("StringEqualsIfExists", true)]
    public void Condition_on_a_missing_key_has_the_result_of_AWS(string comparison, bool holds) =>
        Assert.All((string[])["aws:TagKeys", "aws:RequestTag/team", "s3:prefix"], key => Assert.Equal(holds, Denies(comparison, key, "x", Alice)));

    [Theory]
    [InlineData("aws:IsMcpServiceAction", true)]
    [InlineData("aws:SourceOwner", true)]
    [InlineData("kms:GranteeServicePrincipal", true)]
    [InlineData("sts:SourceIdentity", true)]
    [InlineData("iam:PassedToService", true)]
    [InlineData("ec2:ResourceTag/team", true)]
    [InlineData("token.actions.githubusercontent.com:sub", true)]
    [InlineData("kms:EncryptionKontext:team", false)]
    [InlineData("AWS:SourceIpp", false)]
    [InlineData("cloudhsm:ClusterId", false)]
    [InlineData("SourceIp", false)]
    [InlineData(" aws:SourceIp", false)]
    public void Keys_of_other_services_are_accepted_and_unknown_own_keys_are_refused(string key, bool isAccepted) =>
        Assert.Equal(isAccepted, Record.Exception(() => Denies("StringEquals", key, "x", Alice)) is not PolicyException);

    [Fact]
    public void Only_sessions_have_a_value_for_MultiFactorAuthPresent()
    {
        Assert.False(Denies("Bool", "aws:MultiFactorAuthPresent", "false", Alice));
        Assert.True(Denies("Bool", "aws:MultiFactorAuthPresent", "false", Alice with { SessionBegan = DateTimeOffset.UnixEpoch }));
    }

    [Theory]
    [InlineData("arn:aws:kms:*")]
    [InlineData("arn:aws:kms:*/alice")] // AWS does not match this one
    public void Wildcard_in_a_resource_matches_colons(string resource) =>
        Assert.Equal(Decision.Denied, Decide($$"""{"Statement":{"Effect":"Deny","Action":"*","Resource":"{{resource}}"} }""", Alice));

    [Theory]
    [InlineData("""{"Principal":{"AWS":"ONE","Service":"ONE"},"Sid":"ONE"}""", """{"Principal":{"AWS":"ROOT","Service":"ONE"},"Sid":"ONE"}""")]
    [InlineData("""[{"NotPrincipal":{"AWS":["*", "ONE"]}},{"Action":"ONE"}]""", """[{"NotPrincipal":{"AWS":["*", "ROOT"]}},{"Action":"ONE"}]""")]
    [InlineData("""{"Principal":{"AWS":111122223333}}""", """{"Principal":{"AWS":"arn:aws:iam::111122223333:root"}}""")]
    public void Account_number_is_shown_as_its_root(string statement, string shown)
    {
        static string Filled(string text) =>
            $$"""{"Statement":{{text}} }"""
                .Replace("ONE", Account, StringComparison.Ordinal)
                .Replace("ROOT", $"arn:aws:iam::{Account}:root", StringComparison.Ordinal);

        Assert.Equal(Filled(shown), new IdentityRecord(IdentityRecord.CurrentFormat, [Account], []).Show(Filled(statement), null));
    }

    private static bool Denies(string comparison, string key, string value, Caller caller) =>
        Decide($$"""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"{{comparison}}":{"{{key}}":"{{value}}"} } } }""", caller)
        == Decision.Denied;

    private static Decision Decide(string policy, Caller caller) =>
        Policy.Decide(
            [Policy.Parse(policy)],
            new PolicyRequest(
                "kms:Decrypt",
                Key,
                ConditionKeys.CreateContext(caller, new CallOrigin("127.0.0.1", IsSecure: true, "xx-central-1"), DateTimeOffset.UnixEpoch)
            )
        );
}
