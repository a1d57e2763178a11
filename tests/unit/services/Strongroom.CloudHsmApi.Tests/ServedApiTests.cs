using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.OtherClients;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>The CloudHSM API with third-party clients, and with values that none of them sends.</summary>
public sealed class ServedApiTests(ServedCloudHsm served) : IClassFixture<ServedCloudHsm>
{
    public static TheoryData<string> Operations => [.. ServiceModel.CloudHsm.Operations.Keys.Order(StringComparer.Ordinal)];

    [Fact]
    [SystemTest(Needs.Clients)]
    public void The_JavaScript_client_manages_clusters_and_backups() =>
        Assert.Equal("cloudhsm ok\n", ClientScripts.Run(served.User, served.Url, "cloudhsm.mjs"));

    [Fact]
    [SystemTest(Needs.Clients)]
    public void Boto3_manages_a_cluster_from_creation_to_deletion() => Assert.Equal("cloudhsm ok\n", ClientScripts.Run(served.User, served.Url, "cloudhsm.py"));

    [Fact]
    public async Task Refusals_use_the_error_names_that_SDKs_have_types_for()
    {
        var (status, body) = await served.SendAsync("DescribeClusters", "{}", served.Forbidden);
        Assert.Equal((400, "CloudHsmAccessDeniedException"), (status, (string?)JsonNode.Parse(body)!["__type"]));
    }

    [Theory]
    [InlineData("DescribeClusters", """{"NextToken":"bmV2ZXIgZ2l2ZW4gb3V0"}""")]
    [InlineData("DescribeBackups", """{"NextToken":"bmV2ZXIgZ2l2ZW4gb3V0"}""")]
    [InlineData("CreateCluster", """{"HsmType":"hsm1.medium","SubnetIds":["subnet-0000000a","subnet-0000000a"]}""")]
    public async Task Invented_token_and_repeated_subnet_are_refused(string operation, string request) =>
        Assert.Equal("CloudHsmInvalidRequestException", (string?)JsonNode.Parse((await served.SendAsync(operation, request)).Body)!["__type"]);

    [Fact]
    public async Task ARN_of_China_is_valid()
    {
        var (_, body) = await served.SendAsync(
            "GetResourcePolicy",
            """{"ResourceArn":"arn:aws-cn:cloudhsm:cn-north-1:000000000001:backup/backup-abcdefghijk"}"""
        );
        Assert.Equal("CloudHsmResourceNotFoundException", (string?)JsonNode.Parse(body)!["__type"]);
    }

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task Wrong_value_in_any_member_is_refused_with_the_error_of_AWS(string operation)
    {
        var model = ServiceModel.CloudHsm.Operations[operation];
        foreach (var name in model.Input.Members.Keys)
        {
            foreach (
                var wrong in (string[])
                    ["true", "-1", "1e400", "\"\\u0000\"", "\"" + new string('x', 30000) + "\"", "[[]]", "{\"a\":{}}", "[null]", "\"\\ud800\""]
            )
            {
                var (status, body) = await served.SendAsync(operation, $$"""{"{{name}}":{{wrong}}}""");
                if (status == 200)
                {
                    // Only a few members accept every value of their type, such as a flag or a note.
                    Assert.True(model.Input.Members[name].Kind is ShapeKind.Boolean or ShapeKind.Map, $"{operation} took {wrong} for {name}");
                    continue;
                }

                Assert.True(status == 400, $"{operation} {name}={wrong}: {status} {body}");
                var error = JsonNode.Parse(body)!["__type"]!.GetValue<string>().Split('#')[^1];
                Assert.True(
                    model.Errors.ContainsKey(error) || error is "ValidationException" or "SerializationException",
                    $"{operation} {name}={wrong}: {error}"
                );
            }
        }
    }
}
