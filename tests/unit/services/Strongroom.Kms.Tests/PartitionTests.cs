using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests;

/// <summary>ARNs in regions whose partition is not aws, and how policies are shown.</summary>
public sealed class PartitionTests(KmsWorld world)
{
    private const string China = "cn-north-1";

    [Theory]
    [InlineData(China, "aws-cn")]
    [InlineData("us-gov-west-1", "aws-us-gov")]
    [InlineData("us-isob-east-1", "aws-iso-b")]
    [InlineData("eusc-de-east-1", "aws-eusc")]
    public async Task All_ARNs_have_the_partition_of_their_region(string region, string partition)
    {
        var made = (await world.CallAsync("CreateKey", region: region)).Ok;
        var arn = (string)made["KeyMetadata"]!["Arn"]!;
        var admin = $"arn:{partition}:iam::{world.Account}:user/admin";
        var request = new JsonObject
        {
            ["KeyId"] = arn,
            ["TargetKeyId"] = arn,
            ["AliasName"] = $"alias/{Guid.NewGuid()}",
            ["Plaintext"] = "aGk=",
            ["GranteePrincipal"] = admin,
            ["RetiringPrincipal"] = admin,
            ["Operations"] = new JsonArray("Decrypt"),
        };
        Assert.Equal("OK", (await world.CallAsync("CreateAlias", request, region)).Result);
        Assert.Equal("OK", (await world.CallAsync("CreateGrant", request, region)).Result);
        List<JsonNode> answers = [made];
        foreach (var operation in (string[])["Encrypt", "ListKeys", "ListAliases", "GetKeyPolicy", "ListGrants", "ListRetirableGrants"])
        {
            answers.Add((await world.CallAsync(operation, request, region)).Ok);
        }

        answers.Add((await world.CallAsync(world.Stranger, "Encrypt", request, region)).Body);
        Assert.All([.. answers, .. world.EventsOf(arn)], answer =>
        {
            Assert.Contains($"arn:{partition}:", answer.ToJsonString(), StringComparison.Ordinal);
            Assert.DoesNotContain("arn:aws:", answer.ToJsonString(), StringComparison.Ordinal);
        });
    }

    // Earlier releases had the partition aws in China too.
    [Theory]
    [InlineData("aws-cn")]
    [InlineData("aws")]
    public async Task Policies_apply_with_the_partition_of_the_region_and_with_aws(string partition)
    {
        var name = $"china-{partition}";
        var user = world.AddUser(
            name,
            $$"""
            {"Statement":[
              {"Effect":"Deny","Action":"kms:GenerateDataKey","Resource":"arn:{{partition}}:kms:{{China}}:*:key/*"},
              {"Effect":"Deny","Action":"kms:DescribeKey","Resource":"*","Condition":{"ArnEquals":{"aws:PrincipalArn":"arn:{{partition}}:iam::*:user/{{name}}"} } },
              {"Effect":"Deny","Action":"kms:Encrypt","NotResource":"arn:{{partition}}:kms:*"}]}
            """
        );
        var policy =
            $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":"arn:{{partition}}:iam::{{world.Account}}:user/{{name}}"},"Action":"kms:*","Resource":"*"} }""";
        var key = (await world.CallAsync("CreateKey", new JsonObject { ["Policy"] = policy, ["BypassPolicyLockoutSafetyCheck"] = true }, China)).Ok[
            "KeyMetadata"
        ]!["KeyId"]!;
        var request = new JsonObject
        {
            ["KeyId"] = (string)key!,
            ["Plaintext"] = "aGk=",
            ["KeySpec"] = "AES_256",
        };
        Assert.Equal("OK", (await world.CallAsync(user, "Encrypt", request, China)).Result);
        Assert.Equal("AccessDeniedException", (await world.CallAsync(user, "GenerateDataKey", request, China)).Result);
        Assert.Equal("AccessDeniedException", (await world.CallAsync(user, "DescribeKey", request, China)).Result);
        Assert.Equal(policy, (string?)(await world.CallAsync(user, "GetKeyPolicy", request, China)).Ok["Policy"]);
    }

    [Theory]
    [InlineData(KmsWorld.Region, "aws")]
    [InlineData(China, "aws-cn")]
    public async Task Account_number_reads_back_as_its_root_only_in_principals(string region, string partition)
    {
        string Policy(string principal) =>
            $$"""{ "Statement": {"Sid":"ü","Effect":"Allow","Principal":{"AWS":["{{principal}}"]},"Action":"kms:*","Resource":"*","Condition":{"StringEquals":{"kms:CallerAccount":"{{world.Account}}"} } } }""";

        var key = (await world.CallAsync("CreateKey", new JsonObject { ["Policy"] = Policy(world.Account) }, region)).Ok["KeyMetadata"]!["KeyId"]!;
        var shown = await world.CallAsync("GetKeyPolicy", new JsonObject { ["KeyId"] = (string)key! }, region);
        Assert.Equal(Policy($"arn:{partition}:iam::{world.Account}:root"), (string?)shown.Ok["Policy"]);
    }
}
