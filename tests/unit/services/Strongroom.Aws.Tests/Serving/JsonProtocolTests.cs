using System.Text;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Tests.Serving;

public sealed class JsonProtocolTests(ServedApi api)
{
    [Fact]
    public async Task Operation_gets_its_input_and_returns_its_output()
    {
        var (status, answer) = await CallAsync("BaldrApiService.DescribeClusters", """{"MaxResults":5,"Unknown":1}""");
        Assert.Equal((200, """{"Clusters":[],"Input":{"MaxResults":5}}"""), (status, answer.ToJsonString()));
    }

    [Theory]
    [InlineData("BaldrApiService.Foo", "{}", 400, "UnknownOperationException")]
    [InlineData("BaldrApiService", "{}", 400, "UnknownOperationException")]
    [InlineData("DynamoDB_20120810.ListTables", "{}", 400, "UnknownOperationException")]
    [InlineData("BaldrApiService.DescribeClusters", "[", 400, "SerializationException")]
    [InlineData("BaldrApiService.DescribeClusters", """{"MaxResults":99}""", 400, "ValidationException")]
    [InlineData("BaldrApiService.DeleteCluster", """{"ClusterId":"cluster-abcdefghijk"}""", 400, "CloudHsmResourceNotFoundException")]
    [InlineData("BaldrApiService.DeleteBackup", """{"BackupId":"backup-abcdefghijk"}""", 500, "CloudHsmInternalFailureException")]
    [InlineData("BaldrApiService.GetResourcePolicy", "{}", 500, "InternalFailure")]
    public async Task Errors_have_the_names_and_status_codes_of_AWS(string target, string body, int status, string code)
    {
        var (answered, error) = await CallAsync(target, body);
        Assert.Equal((status, code), (answered, error["__type"]!.GetValue<string>()));
        Assert.DoesNotContain("Nobody may see", error.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Large_body_is_refused()
    {
        var request = new TestRequest { Key = api.Admin, SentBody = Encoding.UTF8.GetBytes(new string(' ', 1 << 20)) };
        var (status, text) = await request.SendAsync(api.Url);
        Assert.Equal(400, status);
        Assert.Contains("RequestEntityTooLargeException", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DescribeClusters", "{}", null)]
    [InlineData("DescribeBackups", "{}", "with an explicit deny in an identity-based policy")]
    [InlineData("DeleteCluster", """{"ClusterId":"cluster-abcdefghijk"}""", "because no identity-based policy allows the cloudhsm:DeleteCluster action")]
    public async Task User_can_do_only_what_its_policies_allow(string operation, string body, string? reason)
    {
        var request = new TestRequest { Key = api.Reader, Body = body };
        request.Headers["X-Amz-Target"] = $"BaldrApiService.{operation}";
        var (status, text) = await request.SendAsync(api.Url);
        Assert.Equal(reason is null ? 200 : 400, status);
        if (reason is not null)
        {
            Assert.Equal(
                $"User: arn:aws:iam::{api.Account}:user/reader is not authorized to perform: cloudhsm:{operation} on resource: * {reason}",
                JsonNode.Parse(text)!["Message"]!.GetValue<string>()
            );
        }
    }

    private async Task<(int Status, JsonNode Answer)> CallAsync(string target, string body)
    {
        var request = new TestRequest { Key = api.Admin, Body = body };
        request.Headers["X-Amz-Target"] = target;
        var (status, text) = await request.SendAsync(api.Url);
        return (status, JsonNode.Parse(text)!);
    }
}
