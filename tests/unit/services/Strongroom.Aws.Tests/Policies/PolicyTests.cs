using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

public sealed class PolicyTests
{
    private const string Cluster = "arn:aws:cloudhsm:xx-central-1:000000000001:cluster/cluster-abcdefghijk";
    private static readonly Caller Alice = new("000000000001", "arn:aws:iam::000000000001:user/alice", "AIDAALICE");

    [Theory]
    [InlineData("""{"Effect":"Allow","Action":"*","Resource":"*"}""", Decision.Allowed)]
    [InlineData("""{"Effect":"Allow","Action":"CloudHSM:delete*","Resource":"arn:aws:cloudhsm:*:*:cluster/*"}""", Decision.Allowed)]
    [InlineData("""{"Effect":"Allow","Action":["cloudhsm:CreateCluster","cloudhsm:DeleteCluste?"],"Resource":["a","*"]}""", Decision.Allowed)]
    [InlineData("""{"Effect":"Allow","Action":"cloudhsm:CreateCluster","Resource":"*"}""", Decision.NotAllowed)]
    [InlineData("""{"Effect":"Allow","Action":"*","Resource":"arn:aws:cloudhsm:*:*:cluster/cluster-b*"}""", Decision.NotAllowed)]
    [InlineData("""{"Effect":"Allow","NotAction":"kms:*","Resource":"*"}""", Decision.Allowed)]
    [InlineData("""{"Effect":"Allow","NotAction":"cloudhsm:*","Resource":"*"}""", Decision.NotAllowed)]
    [InlineData("""{"Effect":"Allow","Action":"*","NotResource":"arn:aws:cloudhsm:*"}""", Decision.NotAllowed)]
    [InlineData("""[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"cloudhsm:Delete*","Resource":"*"}]""", Decision.Denied)]
    [InlineData("""[{"Effect":"Deny","Action":"cloudhsm:Delete*","Resource":"*"},{"Effect":"Allow","Action":"*","Resource":"*"}]""", Decision.Denied)]
    [InlineData("[]", Decision.NotAllowed)]
    public void Deny_overrides_Allow_and_nothing_is_allowed_by_default(string statement, Decision decision) => Assert.Equal(decision, Decide(statement));

    [Theory]
    [InlineData("""{"StringEquals":{"aws:username":"alice"}}""", true)]
    [InlineData("""{"StringEquals":{"AWS:UserName":["bob","alice"]}}""", true)]
    [InlineData("""{"StringEquals":{"aws:username":"Alice"}}""", false)]
    [InlineData("""{"StringEqualsIgnoreCase":{"aws:username":"Alice"}}""", true)]
    [InlineData("""{"StringNotEquals":{"aws:username":["bob","alice"]}}""", false)]
    [InlineData("""{"StringLike":{"aws:username":"a*e"}}""", true)]
    [InlineData("""{"StringLike":{"aws:PrincipalArn":"*:user/${aws:username}"}}""", true)]
    [InlineData("""{"StringLike":{"aws:username":"a${*}e"}}""", false)]
    [InlineData("""{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/a*"}}""", true)]
    [InlineData("""{"ArnLike":{"aws:PrincipalArn":"arn:*"}}""", false)]
    [InlineData("""{"ArnEquals":{"aws:PrincipalArn":"arn:aws:iam::${aws:PrincipalAccount}:user/alice"}}""", true)]
    [InlineData("""{"IpAddress":{"aws:SourceIp":"127.0.0.0/8"}}""", true)]
    [InlineData("""{"NotIpAddress":{"aws:SourceIp":["10.0.0.0/8","127.0.0.1"]}}""", false)]
    [InlineData("""{"DateLessThan":{"aws:CurrentTime":"2026-01-01T00:00:00Z"}}""", true)]
    [InlineData("""{"DateGreaterThan":{"aws:CurrentTime":"2026-01-01T00:00:00Z"}}""", false)]
    [InlineData("""{"NumericGreaterThanEquals":{"aws:EpochTime":"1"}}""", true)]
    [InlineData("""{"Bool":{"aws:SecureTransport":false}}""", false)]
    [InlineData("""{"Null":{"aws:username":"true"}}""", false)]
    [InlineData("""{"Null":{"aws:username":"false"}}""", true)]
    [InlineData("""{"ForAnyValue:StringEquals":{"aws:username":"alice"}}""", true)]
    [InlineData("""{"ForAllValues:StringLike":{"aws:username":"b*"}}""", false)]
    [InlineData("""{"StringEqualsIfExists":{"aws:username":"bob"}}""", false)]
    [InlineData("""{"StringLikeIfExists":{"aws:ResourceOrgPaths":"o-1/*"}}""", true)]
    [InlineData("""{"StringEquals":{"aws:username":"alice"},"Bool":{"aws:SecureTransport":"false"}}""", false)]
    public void Statement_applies_only_when_all_conditions_are_true(string condition, bool holds) =>
        Assert.Equal(holds ? Decision.Allowed : Decision.NotAllowed, Decide($$"""{"Effect":"Allow","Action":"*","Resource":"*","Condition":{{condition}}}"""));

    [Theory]
    [InlineData("Pr\u00FCfung", "Pru\u0308fung")]
    [InlineData("Pru\u0308fung", "Pr\u00FCfung")]
    public void Equal_letters_in_two_Unicode_forms_match(string written, string sent)
    {
        var policy = Policy.Parse(
            $$$"""{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/{{{written}}}":"{{{written}}}"} } }]}"""
        );
        Assert.Equal(
            Decision.Denied,
            Policy.Decide([policy], new("kms:Decrypt", "*", new Dictionary<string, string[]> { ["aws:ResourceTag/" + sent] = [sent] }))
        );
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"Statement":{"Effect":"Allow","Action":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Permit","Action":"*","Resource":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Allow","Effect":"Deny","Action":"*","Resource":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Allow","Action":"*","NotAction":"a:b","Resource":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Allow","Action":"CreateCluster","Resource":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Allow","Action":"*","Resource":"*","Principal":"*"}}""")]
    [InlineData("""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:WhoKnows":"x"}}}}""")]
    [InlineData("""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringSame":{"aws:username":"x"}}}}""")]
    [InlineData("""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"IpAddress":{"aws:SourceIp":"x"}}}}""")]
    [InlineData("""{"Statement":{"Effect":"Deny","Action":"*","Resource":"${aws:WhoKnows}"}}""")]
    [InlineData("""{"Version":"2030-01-01","Statement":[]}""")]
    [InlineData("""{"Version":"\ud800","Statement":[]}""")]
    public void Unsupported_policy_is_refused(string document) => Assert.Throws<PolicyException>(() => Policy.Parse(document));

    // The condition's operator and value, the request's value of kms:ValidTo, and whether the condition is true.
    [Theory]
    [InlineData("DateGreaterThan", "2026-01-01T00:00:00Z", "1767225600.5", true)]
    [InlineData("DateEquals", "2026-01-01T00:00:00.500Z", "1767225600.5", true)]
    [InlineData("DateLessThan", "1767225600.75", "1767225600.5", true)]
    [InlineData("DateLessThan", "2026-01-01T00:00:00Z", "1767225600.5", false)]
    public void Times_with_fractions_are_compared_as_times(string comparison, string wanted, string value, bool holds) =>
        Assert.Equal(
            holds ? Decision.Denied : Decision.NotAllowed,
            Policy.Decide(
                [
                    Policy.Parse(
                        $$"""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"{{comparison}}":{"kms:ValidTo":"{{wanted}}"} } } }"""
                    ),
                ],
                new PolicyRequest("kms:ImportKeyMaterial", "*", new Dictionary<string, string[]> { ["kms:ValidTo"] = [value] })
            )
        );

    [Theory]
    [InlineData("${aws:PrincipalTag/team, 'alice'}", true)]
    [InlineData("${aws:PrincipalTag/team, 'bob'}", false)]
    [InlineData("${aws:username, 'bob'}", true)]
    [InlineData("${aws:PrincipalTag/team}", false)]
    public void Variable_uses_its_default_value_when_the_request_has_none(string variable, bool holds) =>
        Assert.Equal(
            holds ? Decision.Allowed : Decision.NotAllowed,
            Decide($$"""{"Effect":"Allow","Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:username":"{{variable}}"} } }""")
        );

    // IAM's user guide, "AWS global condition context keys".
    [Theory]
    [InlineData(
        "aws:SourceIdentity",
        "aws:AssumedRoot",
        "aws:ChatbotSourceArn",
        "aws:SourceVpcArn",
        "aws:VpceAccount",
        "aws:VpceOrgID",
        "aws:VpceOrgPaths",
        "aws:UserAgent",
        "aws:Referer",
        "aws:CalledVia",
        "aws:PrincipalOrgID"
    )]
    [InlineData(
        "lambda:SourceFunctionArn",
        "ec2:SourceInstanceArn",
        "ec2:RoleDelivery",
        "ssm:SourceInstanceArn",
        "codebuild:BuildArn",
        "codebuild:ProjectArn",
        "glue:RoleAssumedBy",
        "glue:CredentialIssuingService",
        "identitystore:UserId"
    )]
    public void All_global_condition_keys_are_accepted(params string[] keys) =>
        Assert.All(keys, key =>
            Policy.Parse($$"""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"{{key}}":"x"} } } }""")
        );

    [Fact]
    public void White_space_does_not_count_towards_the_length()
    {
        const string Document = """{"Statement":[]}""";
        Policy.Parse(Document + new string(' ', Policy.MaxDocumentLength));
        Assert.Contains(
            "characters without white space",
            Assert.Throws<PolicyException>(() => Policy.Parse($$"""{"Id":"{{new string('x', Policy.MaxDocumentLength)}}","Statement":[]}""")).Message,
            StringComparison.Ordinal
        );
    }

    private static Decision Decide(string statement) =>
        Policy.Decide(
            [Policy.Parse($$"""{"Version":"2012-10-17","Statement":{{statement}}}""")],
            new PolicyRequest(
                "cloudhsm:DeleteCluster",
                Cluster,
                ConditionKeys.CreateContext(Alice, new CallOrigin("127.0.0.1", IsSecure: true, "xx-central-1"), DateTimeOffset.UnixEpoch.AddYears(50))
            )
        );
}
