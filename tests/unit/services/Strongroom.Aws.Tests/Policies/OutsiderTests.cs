using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Tests.Policies;

public sealed class OutsiderTests
{
    private const string Own = "111111111111",
        Other = "444455556666";

    // The preview also lists principals that the current policy already admits.
    [Theory]
    [InlineData(Other, "", true)]
    [InlineData($"arn:aws:iam::{Other}:root", """ "Bool":{"aws:SecureTransport":"false"} """, true)]
    [InlineData("*", $$""" "StringEquals":{"kms:CallerAccount":"{{Other}}"} """, true)]
    [InlineData("*", $$""" "StringEquals":{"kms:CallerAccount":["{{Own}}","999999999999"]} """, true)]
    [InlineData("*", $$""" "StringNotEquals":{"aws:PrincipalAccount":"{{Own}}"} """, true)]
    [InlineData("*", """ "ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:role/backup"} """, true)]
    [InlineData("*", """ "IpAddress":{"aws:SourceIp":"192.0.2.0/24"} """, true)]
    [InlineData("*", """ "StringEquals":{"kms:EncryptionContext:team":"shop"} """, true)]
    [InlineData("*", $$""" "StringEquals":{"aws:ResourceAccount":"{{Own}}"} """, true)]
    [InlineData("*", $$""" "StringEquals":{"kms:CallerAccount":"{{Own}}"} """, false)]
    [InlineData("*", $$""" "ArnLike":{"aws:PrincipalArn":"arn:aws:iam::{{Own}}:role/*"} """, false)]
    [InlineData(Own, "", false)]
    [InlineData($"arn:aws:iam::{Own}:root", "", false)]
    public void Preview_lists_each_principal_that_can_be_in_another_account(string principal, string condition, bool isListed)
    {
        var conditions = condition.Length == 0 ? "" : $$""","Condition":{{{condition}}}""";
        var policy = $$"""{"Statement":[{"Effect":"Allow","Principal":{"AWS":"{{principal}}"},"Action":"kms:Decr*","Resource":"*"{{conditions}}}]}""";
        var found = ResourcePolicy.Parse(policy, ResourcePolicy.MaxKeyPolicyLength).FindOutsiders(Own, ["kms:Encrypt", "kms:Decrypt"], "*");
        Assert.Equal(isListed ? [(principal, "kms:Decrypt")] : [], found.Select(one => (one.Principal, one.Action)));
    }
}
