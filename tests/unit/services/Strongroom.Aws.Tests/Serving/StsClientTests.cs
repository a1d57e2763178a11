using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>What aws-iam-authenticator and other clients of STS rely on.</summary>
public sealed class StsClientTests(ServedApi api)
{
    private static readonly HttpClient Http = new() { DefaultRequestHeaders = { { "Accept", "application/json" } } };

    [Theory]
    [InlineData(10, 0, 200)]
    [InlineData(10, 60, 200)]
    [InlineData(16, 60, 403)]
    [InlineData(16, 3600, 403)]
    public async Task Presigned_request_is_valid_for_15_minutes_and_answered_in_JSON(int minutesAgo, int expires, int status)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var answer = await Http.GetAsync(TestRequest.Presign(api.Url, api.Reader, DateTimeOffset.UtcNow.AddMinutes(-minutesAgo), expires), cancel);
        var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancel))!;
        Assert.Equal((status, "application/json"), ((int)answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        Assert.Equal(
            status == 200 ? $"arn:aws:iam::{api.Account}:user/reader" : "SignatureDoesNotMatch",
            (string?)(body["Error"]?["Code"] ?? body["GetCallerIdentityResponse"]!["GetCallerIdentityResult"]!["Arn"])
        );
    }

    [Fact]
    public async Task Only_a_role_that_assumes_a_role_is_limited_to_one_hour()
    {
        const string Assume = "AssumeRole&RoleSessionName=work&RoleArn=";
        var role = AddRole("long", "/");
        var ofUser = (await CallAsync("GetSessionToken"))["Credentials"];
        var ofRole = (await CallAsync($"{Assume}{role}&DurationSeconds=7200", ofUser))["Credentials"]!;
        Assert.True((long)ofRole["Expiration"]! > DateTimeOffset.UtcNow.AddMinutes(90).ToUnixTimeSeconds());
        Assert.Equal("ValidationError", (string?)(await CallAsync($"{Assume}{role}&DurationSeconds=7200", ofRole))["Code"]);
        Assert.NotNull((await CallAsync($"{Assume}{role}&DurationSeconds=3600", ofRole))["Credentials"]);
    }

    [Theory]
    [InlineData(ServedApi.Region, "aws")]
    [InlineData("cn-north-1", "aws-cn")]
    public async Task Role_is_assumed_by_its_path_in_the_partition_of_the_region(string region, string partition)
    {
        var name = $"pathed-{partition}";
        Assert.Equal($"arn:aws:iam::{api.Account}:role/service-role/{name}", AddRole(name, "/service-role/"));
        var assume = $"AssumeRole&RoleSessionName=work&RoleArn=arn:{partition}:iam::{api.Account}:role";
        Assert.Equal("AccessDenied", (string?)(await CallAsync($"{assume}/{name}", region: region))["Code"]);

        // The ARN of a session has no path.
        var assumed = await CallAsync($"{assume}/service-role/{name}", region: region);
        var arn = $"arn:{partition}:sts::{api.Account}:assumed-role/{name}/work";
        Assert.Equal(arn, (string?)assumed["AssumedRoleUser"]!["Arn"]);
        Assert.Equal(arn, (string?)(await CallAsync("GetCallerIdentity", assumed["Credentials"], region))["Arn"]);
    }

    [Fact]
    public async Task Denial_of_a_role_applies_in_all_partitions()
    {
        var role = AddRole("guarded", "/");
        var user = api.AddUser("in-china", """{"Statement":{"Effect":"Deny","Action":"sts:AssumeRole","Resource":"arn:aws-cn:iam::*:role/guarded"}}""");
        foreach (var region in (string[])[ServedApi.Region, "cn-north-1", "us-gov-west-1"])
        {
            var request = TestRequest.Sts(user, $"AssumeRole&RoleSessionName=work&RoleArn={role}");
            request.Region = region;
            Assert.Equal(403, (await request.SendAsync(api.Url)).Status);
        }
    }

    [Theory]
    [InlineData("team")]
    [InlineData("/team")]
    [InlineData("//")]
    [InlineData("/a b/")]
    public void Path_must_be_between_slashes(string path) => Assert.Throws<IdentityException>(() => AddRole("refused", path));

    private string AddRole(string name, string path) =>
        api
            .Identities.Change(record =>
                record.WithRole(
                    api.Account,
                    name,
                    """{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}""",
                    7200,
                    DateTimeOffset.UtcNow,
                    path
                )
            )
            .FindRole(api.Account, name)
            .Arn;

    // Calls as admin or with a session's credentials. Returns the result or the error.
    private async Task<JsonNode> CallAsync(string action, JsonNode? session = null, string region = ServedApi.Region)
    {
        var key = session is null ? api.Admin : new AccessKey((string)session["AccessKeyId"]!, (string)session["SecretAccessKey"]!, DateTimeOffset.UtcNow);
        var request = TestRequest.Sts(key, action);
        (request.Region, request.Headers["Accept"]) = (region, "application/json");
        if (session is not null)
        {
            request.Headers["X-Amz-Security-Token"] = (string)session["SessionToken"]!;
        }

        var (name, answer) = (action.Split('&')[0], JsonNode.Parse((await request.SendAsync(api.Url)).Text)!);
        return answer["Error"] ?? answer[$"{name}Response"]![$"{name}Result"]!;
    }
}
