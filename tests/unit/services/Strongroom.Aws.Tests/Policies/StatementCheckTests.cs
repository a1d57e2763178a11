using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

/// <summary>A new policy that would not mean what it says is refused. A stored one is still read, and its idle statements are named.</summary>
public sealed class StatementCheckTests
{
    [Theory]
    [InlineData("Deny", "kms:Decrypt", "arn:aws:kms:*:*:key/1234abcd-12ab-34cd-56ef-1234567890ab", "", null, null)]
    [InlineData("Deny", "kms:ReEncrypt*", "*", "", null, null)]
    [InlineData("Deny", "s3:GetObject", "arn:aws:s3:::bucket/*", "", null, null)]
    [InlineData("Deny", "kms:*", "arn:aws:kms:*:*:alias/orders", "", null, "not its key")]
    [InlineData("Deny", "kms:Decrypt", "1234abcd-12ab-34cd-56ef-1234567890ab", "", "ARN format", "is not an ARN")]
    [InlineData("Allow", "kms:Decrypt", "alias/orders", "", "ARN format", "is not an ARN")]
    [InlineData("Deny", "kms:Decrypt", "arn:aws:kms:*:*:alias/orders", "", "would deny nothing", "other resources")]
    [InlineData("Allow", "kms:Decrypt", "arn:aws:kms:*:*:alias/orders", "", null, "other resources")]
    [InlineData("Deny", "kms:CreateKey", "arn:aws:kms:*:*:key/*", "", "has no resource", "has no resource")]
    [InlineData("Deny", "kms:Decript", "*", "", "nearest action is kms:Decrypt", "no action")]
    [InlineData("Deny", "kms:ReEncrypt", "*", "", "Write kms:ReEncrypt*", "no action")]
    [InlineData("Deny", "kms:Decrypt", "arn:aws:kms:*:*:key/alias/orders", "", "would deny nothing", "other resources")]
    [InlineData("Deny", "sts:AsumeRole", "*", "", "nearest action is sts:AssumeRole", null)]
    [InlineData("Deny", "sts:GetFederationToken", "*", "", null, null)]
    [InlineData("Deny", "cloudhsmv2:DeleteCluster", "*", "", "no action", "nearest service is cloudhsm")]
    [InlineData("Deny", "kmip:Delete", "*", "", "no action", "no action")]
    [InlineData("Allow", "kms:Decript", "*", "", null, "no action")]
    [InlineData("Allow", "kms:Decrypt", "*", "ForAllValues:StringEquals kms:EncryptionContext:team", "OverlyPermissiveCondition", null)]
    [InlineData("Allow", "kms:TagResource", "*", "ForAllValues:StringEquals aws:RequestTag/team", "OverlyPermissiveCondition", null)]
    [InlineData("Allow", "kms:Decrypt", "*", "ForAllValues:StringEquals kms:EncryptionContextKeys", null, null)]
    [InlineData("Deny", "sts:AssumeRole", "arn:aws:iam::*:role/ops", "", null, null)]
    [InlineData("Allow", "kms:Sign", "*", "StringEquals kms:EncryptionAlgorithm", null, "no value for kms:EncryptionAlgorithm")]
    [InlineData("Deny", "kms:Encrypt", "*", "StringEquals kms:EncryptionAlgorithm", null, null)]
    public void Statement_is_judged_by_the_table_of_actions(string effect, string action, string resource, string condition, string? refusal, string? idle)
    {
        var test = condition.Split(' ') is [var comparison, var key] ? $$$""","Condition":{"{{{comparison}}}":{"{{{key}}}":"SYMMETRIC_DEFAULT"}}""" : "";
        var policy = Policy.Parse(
            $$"""{"Version":"2012-10-17","Statement":[{"Effect":"{{effect}}","Action":"{{action}}","Resource":"{{resource}}"{{test}} }]}"""
        );

        AssertText(refusal, Record.Exception(policy.RequireValidAsNew)?.Message);
        AssertText(idle, policy.FindIneffective().SingleOrDefault());
    }

    [Theory]
    [InlineData("Action", "*", null)]
    [InlineData("Action", "KMS:Decrypt", null)]
    [InlineData("NotAction", "kms:Describe*", null)]
    [InlineData("Action", "s3:*", "only to the actions kms:*")]
    [InlineData("Action", "sts:AssumeRole", "only to the actions kms:*")]
    [InlineData("NotAction", "kms:*", "only to the actions kms:*")]
    public void Deny_of_a_resource_must_cover_an_action_of_its_service(string member, string action, string? refusal)
    {
        var policy = ResourcePolicy.Parse($$"""{"Statement":{"Effect":"Deny","Principal":"*","{{member}}":"{{action}}","Resource":"*"} }""", 4096);

        AssertText(refusal, Record.Exception(() => policy.RequireValidAsNew("kms"))?.Message);
    }

    [Theory]
    [InlineData("AWS", null)]
    [InlineData("aws", "not a kind of principal")]
    [InlineData("Federated", "Federated")]
    public void Trust_policy_names_only_callers_that_can_exist(string kind, string? refusal) =>
        AssertText(
            refusal,
            Record
                .Exception(() =>
                    ResourcePolicy.ParseNewTrust(
                        $$"""{"Statement":{"Effect":"Allow","Principal":{"{{kind}}":"arn:aws:iam::000000000001:root"},"Action":"sts:AssumeRole"} }"""
                    )
                )
                ?.Message
        );

    [Theory]
    [InlineData("Allow", "StringEquals", "kms:Encrypt", Decision.Allowed)]
    [InlineData("Allow", "StringEquals", "kms:ScheduleKeyDeletion", Decision.NotAllowed)]
    [InlineData("Deny", "StringNotEquals", "kms:PutKeyPolicy", Decision.NotAllowed)]
    public void Algorithm_allows_only_its_operations_and_locks_nobody_out(string effect, string comparison, string action, Decision wanted)
    {
        var policy = Policy.Parse(
            $$"""{"Statement":{"Effect":"{{effect}}","Action":"kms:*","Resource":"*","Condition":{"{{comparison}}":{"kms:EncryptionAlgorithm":"SYMMETRIC_DEFAULT"} } } }"""
        );
        Assert.Equal(
            wanted,
            Policy.Decide([policy], new(action, "*", new Dictionary<string, string[]> { ["kms:EncryptionAlgorithm"] = ["SYMMETRIC_DEFAULT"] }))
        );
    }

    [Theory]
    [InlineData("key/1234abcd-12ab-34cd-56ef-1234567890ab", null)]
    [InlineData("alias/secret", "would except nothing")]
    public void Exception_must_be_able_to_apply(string resource, string? refusal) =>
        AssertText(
            refusal,
            Record
                .Exception(
                    Policy
                        .Parse($$"""{"Statement":{"Effect":"Allow","Action":"kms:Decrypt","NotResource":"arn:aws:kms:*:*:{{resource}}"} }""")
                        .RequireValidAsNew
                )
                ?.Message
        );

    [Theory]
    [InlineData("Deny", "iam:*", "arn:aws:iam:xx-central-1:000000000001:role/a", "region")]
    [InlineData("Deny", "iam:*", "arn:aws:iam:000000000001:role/*", "region")]
    [InlineData("Deny", "*", "arn:aws:iam::role/*", "lacks a part")]
    [InlineData("Deny", "*", "arn:aws:kms:000000000001:key/*", "lacks a part")]
    [InlineData("Deny", "iam:*", "arn:aws:iam::*:roles/a", "unknown type")]
    [InlineData("Deny", "iam:*", "arn:aws:iam:::role/a", "12 digits")]
    [InlineData("Deny", "*", "arn:aws:kms::*:key/*", "no region")]
    [InlineData("Deny", "*", "arn:aws:ksm:*:*:key/*", "nearest service is kms")]
    [InlineData("Deny", "iam:DeleteUser", "arn:aws:iam::*:role/*", "other resources")]
    [InlineData("Deny", "iam:ListUsers", "arn:aws:iam::*:user/*", "has no resource")]
    [InlineData("Deny", "iam:DeleteRoles", "*", "nearest action is iam:DeleteRole")]
    [InlineData("Deny", "kmss:Decrypt", "*", "nearest service is kms")]
    [InlineData("Deny", "aim:*", "*", "nearest service is iam")]
    [InlineData("Deny", "strongroom:EndSessions", "*", "nearest action")]
    [InlineData("Allow", "kms:*", "arn:aws:kms:*:${aws:PrincipalAccount}:key/*", "fifth colon")]
    [InlineData("Allow", "s3:*", "arn:was:s3:::a", "Partition")]
    [InlineData("Allow", "s3:*", "arn:aws::::a", "lacks a part")]
    [InlineData("Allow", "s 3:*", "*", "space")]
    [InlineData("Deny", "sns:*", "arn:aws:sns:*", null)]
    [InlineData("Deny", "iam:PassRole", "arn:*:iam::*:role/*", null)]
    [InlineData("Deny", "iam:*", "arn:aws:iam::*:mfa/${aws:username}", null)]
    [InlineData("Deny", "cloudhsm:ClusterLogin", "*", null)]
    public void Wrong_name_is_refused_in_a_new_policy_and_reported_in_a_stored_one(string effect, string action, string resource, string? refusal)
    {
        var policy = Policy.Parse($$"""{"Version":"2012-10-17","Statement":{"Effect":"{{effect}}","Action":"{{action}}","Resource":"{{resource}}"} }""");
        AssertText(refusal, Record.Exception(policy.RequireValidAsNew)?.Message);
        AssertText(refusal, policy.FindOutdated().SingleOrDefault());
    }

    [Theory]
    [InlineData("'Principal':'*'", "lacks Action or Resource")]
    [InlineData("'Principal':{},'Resource':'*'", "is empty")]
    [InlineData("'Principal':'*','NotResource':'*'", "excepts everything")]
    [InlineData("'Principal':{'Federated':'a'},'Resource':'*'", "calls as its role")]
    [InlineData("'Principal':'*','Resource':'*','Condition':{'StringEquals':{'kms:EncryptionContext:a':'b'}}", "no value")]
    [InlineData("'Principal':'*','Resource':'*','Condition':{'StringEquals':{'asw:username':'b'}}", "nearest service is aws")]
    [InlineData("'Principal':'*','Resource':'*','Condition':{'StringEquals':{'aws:SourceVpce':'b'}}", null)]
    [InlineData("'Principal':{'Service':'s3.amazonaws.com'},'Resource':'*'", null)]
    public void Deny_must_be_able_to_apply_here_or_in_AWS(string members, string? refusal)
    {
        var policy = ResourcePolicy.Parse($"{{'Statement':{{'Effect':'Deny','Action':'kms:Sign',{members}}}}}".Replace('\'', '"'), 4096);
        AssertText(refusal, Record.Exception(() => policy.RequireValidAsNew("kms"))?.Message);
    }

    [Fact]
    public void Table_has_each_operation()
    {
        string[] actions =
        [
            .. ServiceModel.Kms.Operations.Keys.Select(name => $"kms:{name}"),
            .. ServiceModel.CloudHsm.Operations.Keys.Select(name => $"cloudhsm:{name}"),
        ];

        // These are checked as other actions.
        Assert.Equal(
            ["kms:DescribeKeyAccess", "kms:ListGrantDetails", "kms:ListKeyAccess", "kms:ListKeyDetails", "kms:ReceiveKey", "kms:ReEncrypt", "kms:SendKey"],
            actions.Where(action => !PolicyAction.All.ContainsKey(action)).Order(StringComparer.OrdinalIgnoreCase)
        );
    }

    private static void AssertText(string? part, string? text) =>
        Assert.True(part is null ? text is null : text?.Contains(part, StringComparison.Ordinal) == true, text);
}
