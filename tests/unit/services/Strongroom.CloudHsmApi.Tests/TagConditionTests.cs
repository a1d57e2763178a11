using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>IAM policies that ask for the tags of clusters, backups and requests.</summary>
public sealed class TagConditionTests : IDisposable
{
    private readonly ApiWorld _world = new();

    public void Dispose() => _world.Dispose();

    // A condition of a denial, and whether it applies to the request.
    [Theory]
    [InlineData("aws:ResourceTag/stage", "production", "DeleteCluster", true)]
    [InlineData("aws:ResourceTag/stage", "test", "DeleteCluster", false)]
    [InlineData("aws:ResourceTag/stage", "production", "TagResource", true)]
    [InlineData("aws:RequestTag/owner", "bob", "TagResource", true)]
    [InlineData("aws:RequestTag/OWNER", "bob", "CreateCluster", true)]
    [InlineData("aws:TagKeys", "owner", "CreateCluster", true)]
    [InlineData("aws:TagKeys", "stage", "UntagResource", true)]
    [InlineData("aws:TagKeys", "owner", "UntagResource", false)]
    public async Task A_denial_applies_to_tags(string condition, string value, string operation, bool applies)
    {
        var cluster = await _world.CreateClusterAsync();
        await _world.CallAsync("TagResource", new JsonObject { ["ResourceId"] = cluster, ["TagList"] = Tags("stage", "production") });
        var input = operation switch
        {
            "DeleteCluster" => new JsonObject { ["ClusterId"] = cluster },
            "TagResource" => new JsonObject { ["ResourceId"] = cluster, ["TagList"] = Tags("owner", "bob") },
            "UntagResource" => new JsonObject { ["ResourceId"] = cluster, ["TagKeyList"] = new JsonArray("stage") },
            _ => NewCluster(),
        };
        var policy =
            $$"""{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"{{condition}}":"{{value}}"} } } ] }""";
        await RequireAsync(policy, operation, input, isAllowed: !applies);
    }

    [Fact]
    public async Task Tagging_a_new_cluster_needs_the_permission_to_tag()
    {
        await RequireAsync(
            """{"Statement":{"Effect":"Allow","Action":"cloudhsm:CreateCluster","Resource":"*"}}""",
            "CreateCluster",
            NewCluster(),
            isAllowed: false
        );
        await RequireAsync(
            """{"Statement":{"Effect":"Allow","Action":["cloudhsm:CreateCluster","cloudhsm:TagResource"],"Resource":["*","arn:aws:cloudhsm:*:*:cluster/*"]}}""",
            "CreateCluster",
            NewCluster(),
            isAllowed: true
        );
    }

    private static JsonArray Tags(string key, string value) => new(new JsonObject { ["Key"] = key, ["Value"] = value });

    private static JsonObject NewCluster() =>
        new()
        {
            ["HsmType"] = "hsm2m.medium",
            ["Mode"] = "NON_FIPS",
            ["SubnetIds"] = new JsonArray("subnet-0000000a"),
            ["TagList"] = Tags("owner", "bob"),
        };

    private async Task RequireAsync(string policy, string operation, JsonObject input, bool isAllowed)
    {
        if (isAllowed)
        {
            await _world.CallByPolicyAsync(policy, operation, input);
        }
        else
        {
            Assert.Equal("AccessDeniedException", (await Assert.ThrowsAsync<AwsException>(() => _world.CallByPolicyAsync(policy, operation, input))).Code);
        }
    }
}
